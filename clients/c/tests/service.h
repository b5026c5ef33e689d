// A posting function that stands in for the network, for tests of the library's threads and memory.
#ifndef LIC_TESTS_SERVICE_H
#define LIC_TESTS_SERVICE_H

#include <string.h>

#include "check.h"
#include "json/write.h"
#include "lic.h"
#include "system/files.h"

/** A record for this machine with the license in LIC_TRIAL. It confirms a release too. The caller frees it. */
static inline struct buffer make_record(int64_t refresh_at_ms) {
  char host_id[LIC_HOST_ID_SIZE];
  struct buffer license = {0};
  struct buffer record = {0};
  CHECK(lic_host_id(host_id, NULL) == LIC_OK && file_read(getenv("LIC_TRIAL"), 65536, &license) == 0);
  buffer_add_text(&record, "{\"licenseId\":\"TRIAL\",\"keyId\":\"k\",\"licensee\":\"Ann\",\"token\":\"t\"");
  json_put_text(&record, "license", license.bytes);
  json_put_text(&record, "hostId", host_id);
  json_put_whole(&record, "issuedAtMs", 0);
  json_put_whole(&record, "refreshAtMs", refresh_at_ms);
  json_put_whole(&record, "urgentAtMs", JSON_WHOLE_MAX);
  json_put_flag(&record, "isReleased", true);
  json_close(&record, '}');
  buffer_free(&license);
  return record;
}

static inline int32_t answer_with(void *text, lic_post *post) {
  return lic_post_receive(post, text, strlen(text)) ? 200 : 0;
}

#endif
