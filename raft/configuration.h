/*
 * configuration.h - the list of cluster members that an ENTRY_CHANGE contains. The encoding is
 * libraft's. It is validated here first, because libraft decodes it without bounds checks (see the
 * note in configuration.c of libraft 0.22.1: "use 'if' instead of assert for checking buffer
 * boundaries").
 *
 * Layout, little-endian: u8 format = 1, u64 count, and then for each server a u64 id, a
 * NUL-terminated address and a u8 role. Zeros pad the result to a multiple of eight bytes.
 */
#ifndef RAFT_CONFIGURATION_H
#define RAFT_CONFIGURATION_H

#include <raft.h>

#include "base/bytes.h"
#include "base/error.h"
#include "raft/replica.h"

/* Returns true if the bytes are safe to pass to libraft. Otherwise stores the reason in `why`. A
 * valid configuration has:
 * - 1 to LIMIT_NODES servers, with distinct ids other than 0;
 * - distinct addresses of 1 to LIMIT_ADDRESS_BYTES bytes;
 * - only the roles VOTER and STANDBY, never SPARE (rule 11 in docs/internals/replication.md);
 * - at least one voter;
 * - nothing but the zero padding at its end. */
[[nodiscard]] bool configuration_is_valid(struct bytes encoded, struct error *why);

/* Encodes the members in the given order and appends the bytes to `out`. Returns false if they do
 * not form a valid configuration. */
[[nodiscard]] bool configuration_encode(const struct replica_member *members, size_t count,
                                        struct buffer *out, struct error *error);

/* Decodes bytes that have passed configuration_is_valid. The caller must close the result, unless
 * libraft takes ownership of it. */
[[nodiscard]] bool configuration_decode(struct bytes encoded, struct raft_configuration *out,
                                        struct error *error);

/* Wraps the bytes in a raft_buffer. This drops the const qualifier, which is safe because libraft
 * only reads the buffer (libraft's configuration.c, configurationDecode). */
static inline struct raft_buffer configuration_raft_buffer(struct bytes encoded)
{
    struct raft_buffer buffer = {NULL, encoded.len};
    memcpy(&buffer.base, &encoded.data, sizeof buffer.base);
    return buffer;
}

size_t configuration_voter_count(const struct raft_configuration *configuration);
bool configuration_has(const struct raft_configuration *configuration, uint64_t id);

#endif
