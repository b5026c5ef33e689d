// The fuzzer's targets for what comes from the customer's machine and network.
#ifndef LIC_TESTS_FUZZ_LOCAL_H
#define LIC_TESTS_FUZZ_LOCAL_H

#include "base/buffer.h"

/** A file in any encoding. No path is empty or has a separator. */
void fuzz_setting(const struct buffer *input);

/** A file in any encoding. It has a bounded number of results, and each license is JSON that the text has. */
void fuzz_license_text(const struct buffer *input);

/** A store without its first line. What is written back can be read, and keeps the records of other licenses. */
void fuzz_store(const struct buffer *input);

/** Each line is a fact. A machine matches its own id. */
void fuzz_host_id(const struct buffer *input);

/** A URL, which can't add a line to the request, or an answer. */
void fuzz_proxy(const struct buffer *input);

/** The service's URL, its refusal, or a record, whose files can't lie outside their directory. */
void fuzz_activation(const struct buffer *input);

#endif
