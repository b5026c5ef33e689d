// The groups of unit tests. Those with an argument check the cases of a file of vectors.
#ifndef LIC_TESTS_UNIT_UNIT_H
#define LIC_TESTS_UNIT_UNIT_H

#include "json/json.h"

void test_json(void);
void test_text(void);
void test_arguments(void);
void test_engine(void);
void test_silence(void);
void test_storm(void);
void test_processes(void);
void test_proxy(void);
void test_holders(void);
void test_hosted(void);
void test_tally(void);
void test_crowd(void);

/** Each case has a `text` and its `canonical` form. */
void test_canonical_case(const struct json *vector);
void test_coverage_case(const struct json *vector);
void test_welcome_case(const struct json *vector);
void test_setting_case(const struct json *vector);
void test_host_id_case(const struct json *vector);
void test_proxy_case(const struct json *vector);
void test_decision_case(const struct json *vector);
void test_time_case(const struct json *vector);
void test_store_case(const struct json *vector);
void test_license_text_case(const struct json *vector);
void test_access_proof_case(const struct json *vector);
void test_token_case(const struct json *vector);
void test_signature_case(const struct json *vector);

#endif
