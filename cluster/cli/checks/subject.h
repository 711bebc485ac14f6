/* subject.h - a command under review (review.h), and the order or transfer that it applies to. */
#ifndef CLUSTER_SUBJECT_H
#define CLUSTER_SUBJECT_H

#include <holdfast/messages.h>

#include "cli/cli.h"

struct subject {
    struct cli *cli;
    struct cli *connection; /* `cli`, or the batch that it is a line of */
    const hf_request *request;
    bool has_failed; /* the cluster did not answer, which has been reported */
    /* private */
    struct buffer objections;
    hf_v1_get_order_response *order;
    hf_v1_get_transfer_response *transfer;
};

struct subject subject_of(struct cli *cli, const hf_request *request);
void subject_free(struct subject *subject);

void subject_object(struct subject *subject, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Returns all objections as one kept_text, because one --yes overrides them all; or NULL. */
const char *subject_objections(const struct subject *subject);

/* Call this before a lookup. Returns false if the cluster cannot be asked. */
bool subject_connect(struct subject *subject);
/* Fails the command if the ledger version is too old (cli/required_version.h). */
void subject_require_version(struct subject *subject);
/* Call this after a lookup. Returns true for HF_OK. A lookup that the user's role or the cluster's
 * version does not allow gets a warning. Any other failure fails the command. */
bool subject_accept(struct subject *subject, hf_verdict verdict, const char *message);

/* These return NULL if there is no such order or open transfer, or if the lookup has failed. */
const hf_v1_order *subject_order(struct subject *subject);
const hf_v1_transfer_on_its_way *subject_transfer(struct subject *subject);

/* Returns true if the command is a Deduct that takes the freed units of a closed order. */
bool request_reacquires(const hf_request *request, const hf_v1_order *order);
/* Returns the units of the line that a command without lines would move, apart from released
 * ones. */
int64_t request_affected_units(const hf_request *request, const hf_v1_order *order,
                               const hf_v1_order_line *line);

/* Returns the last of the earlier lines of the batch that changes the units of the same order or
 * transfer, or NULL. A lookup does not show that change. `collector` may be NULL. */
const hf_request *find_earlier_change(const struct collector *collector, const hf_request *request);

/* Returns the last of those lines that creates the order or transfer, or NULL. */
const hf_request *find_earlier_creation(const struct collector *collector,
                                        const hf_request *request);

/* The units of one line of an order or transfer. */
struct line_units {
    const char *sku;
    uint32_t warehouse; /* 0 for a delivery, or if the ledger chooses it */
    int64_t open;
    int64_t sold; /* and not returned */
};

/* Applies the earlier lines of the batch to `units`, from the creation on if it is among them.
 * Returns false if the effect of a line cannot be predicted. */
bool subject_apply_earlier(const struct subject *subject, struct line_units *units);

#endif
