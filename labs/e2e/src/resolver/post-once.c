// Posts once with the example for libcurl, and stands in for the library. The arguments are the URL, and the seconds
// after which the request is cancelled. It prints the HTTP status and the seconds that the function has taken.
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "curl_post.h"

static double cancel_at_s;

static double now_s(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

int lic_post_is_cancelled(const lic_post *post) { return now_s() >= cancel_at_s; }
int lic_post_receive(lic_post *post, const void *bytes, size_t length) { return 1; }
void lic_post_fail(lic_post *post, const char *cause) { puts(cause); }
void lic_post_fail_as(lic_post *post, lic_post_fault fault, const char *cause) { puts(cause); }
void lic_post_retry_after(lic_post *post, const char *value) {}

int main(int argc, char **argv) {
  lic_post post = {.size = sizeof post, .url = argv[1], .body = "{}", .proxy = "", .timeout_ms = 30000};
  double began_s = now_s();
  cancel_at_s = began_s + atof(argv[2]);
  int status = post_with_curl(NULL, &post);
  printf("{\"status\":%d,\"seconds\":%.2f}\n", status, now_s() - began_s);
  return 0;
}
