/*
 * testing.h - a throwaway Holdfast node for tests. Include holdfast.h instead.
 *
 *     hf_test_node *node = hf_test_node_start(NULL);
 *     hf_client *client = hf_test_node_client(node);
 *     HF_ASSERT_OK(hf_set_stock(client, "TEAPOT", 1, 3, NULL, NULL));
 *     hf_test_node_stop(node);
 */
#ifndef HOLDFAST_TESTING_H
#define HOLDFAST_TESTING_H

#include "holdfast.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_test_node hf_test_node;

/*
 * Starts an empty single-node cluster on a free port, and waits until it is ready. The node logs
 * its errors to standard error, and exits at the latest when this process exits.
 *
 * The program that is run is $HOLDFASTD, or else holdfastd on the PATH. `options` is NULL, or a
 * NULL-terminated list of at most 64 additional arguments. Returns NULL if the node does not start;
 * see hf_last_error.
 */
HF_API HF_MUST_CHECK hf_test_node *hf_test_node_start(const char *const *options);

/* Returns "127.0.0.1:PORT", for hf_options.endpoints. Valid until the node is stopped. */
HF_API const char *hf_test_node_address(const hf_test_node *node);

/* Returns a client of the node. The node owns it: do not close it. */
HF_API hf_client *hf_test_node_client(const hf_test_node *node);

/* Closes the node's client, stops the node and removes its data. Accepts NULL. */
HF_API void hf_test_node_stop(hf_test_node *node);

/* If the verdict is not HF_OK, prints it with the file and line of the call, and aborts the
 * process. Unlike assert, this macro is not disabled by NDEBUG. */
#define HF_ASSERT_OK(verdict) hf_assert_ok((verdict), #verdict, __FILE__, __LINE__)
HF_API void hf_assert_ok(hf_verdict verdict, const char *expression, const char *file, int line);

#ifdef __cplusplus
}
#endif

#endif
