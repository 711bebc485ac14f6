/*
 * upgrade.h - of core.h, what upgrade.c does for core.c and for who wires a core: the ledger's
 * version is raised once every member has told that it knows it, by an operator, or, in a new
 * cluster, by the leader itself (docs/internals/replication.md).
 */
#ifndef NODE_CORE_UPGRADE_H
#define NODE_CORE_UPGRADE_H

#include "core/core.h"

/* The newest version that all members know; 0: somebody has not told. */
unsigned core_version_known_to_all(const struct core *core);
/* May the ledger be raised to this version? False: and why, naming all who are not ready. */
bool core_may_raise_version(const struct core *core, unsigned version, struct error *why);
/* Fills the proposal's data and counts with the command; its owner proposes it in the same turn of
 * the loop. */
void core_fill_raise_version(struct proposal *proposal, unsigned version);

/* ---- a new cluster's leader raises by itself ---- */

/* For a directory that is new: a number of its own, made of these random bits, which tells the
 * ledger version that the program knew that made the directory. Never 0. */
uint64_t core_new_incarnation(uint64_t random, unsigned version_known);
/* A part of core_upkeep, of a leader whose barrier is applied. */
void core_raise_new_ledger(struct core *core);
/* Of a leader: it is about to raise the ledger, or can't say yet that it is not. */
bool core_expects_raise(const struct core *core);

#endif
