#include "curl_post.h"

#include <curl/curl.h>
#include <stdio.h>

/** How soon a cancellation is noticed. curl_easy_perform() would take up to a second. */
enum { POLL_MS = 20 };

static size_t receive(char *bytes, size_t size, size_t count, void *post) {
  return lic_post_receive(post, bytes, size * count) ? size * count : 0;
}

/** By default, libcurl verifies the certificate with the system's trust store, and follows no redirect. */
static CURLcode configure(CURL *curl, lic_post *post, struct curl_slist *headers) {
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
  // Some proxies refuse a request without it. Unlike a header in the list, it is also sent with CONNECT.
  curl_easy_setopt(curl, CURLOPT_USERAGENT, "lic-c/" LIC_VERSION);
  curl_easy_setopt(curl, CURLOPT_POSTFIELDS, post->body);
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, post);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)post->timeout_ms);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
#if CURL_AT_LEAST_VERSION(7, 87, 0)
  // Otherwise a cancelled request waits for a dead name server.
  curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
#endif
  // Even as empty texts, these two keep libcurl from reading the proxy variables.
  CURLcode code = curl_easy_setopt(curl, CURLOPT_PROXY, post->proxy);
  if (code == CURLE_OK) code = curl_easy_setopt(curl, CURLOPT_NOPROXY, "");
  return code == CURLE_OK ? curl_easy_setopt(curl, CURLOPT_URL, post->url) : code;
}

static CURLcode transfer(CURL *curl, const lic_post *post) {
  CURLM *multi = curl_multi_init();
  if (multi == NULL) return CURLE_OUT_OF_MEMORY;
  int count = 0;
  CURLMcode state = curl_multi_add_handle(multi, curl);
  while (state == CURLM_OK && !lic_post_is_cancelled(post) && curl_multi_perform(multi, &count) == CURLM_OK &&
         count > 0)
    state = curl_multi_poll(multi, NULL, 0, POLL_MS, NULL);
  const CURLMsg *end = curl_multi_info_read(multi, &count);
  CURLcode code = end == NULL ? CURLE_ABORTED_BY_CALLBACK : end->data.result;
  curl_multi_remove_handle(multi, curl);
  curl_multi_cleanup(multi);
  return code;
}

/** A target may have secrets in its credentials and its query. */
static void report_redirect(CURL *curl, lic_post *post) {
  static const CURLUPart secrets[] = {CURLUPART_USER, CURLUPART_PASSWORD, CURLUPART_QUERY, CURLUPART_FRAGMENT};
  char *location = NULL;
  if (curl_easy_getinfo(curl, CURLINFO_REDIRECT_URL, &location) != CURLE_OK || location == NULL) return;
  CURLU *url = curl_url();
  char *target = NULL;
  if (url != NULL && curl_url_set(url, CURLUPART_URL, location, CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK) {
    for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++) curl_url_set(url, secrets[i], NULL, 0);
    curl_url_get(url, CURLUPART_URL, &target, 0);
  }
  char cause[256];
  snprintf(cause, sizeof cause, "it redirects to %.200s", target == NULL ? "an invalid URL" : target);
  lic_post_fail(post, cause);
  curl_free(target);
  curl_url_cleanup(url);
}

int32_t post_with_curl(void *context, lic_post *post) {
  (void)context;
  char cause[CURL_ERROR_SIZE] = "";
  long status = 0;
  CURL *curl = curl_easy_init();
  struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
  CURLcode code = curl == NULL || headers == NULL ? CURLE_OUT_OF_MEMORY : configure(curl, post, headers);
  if (code == CURLE_OK) code = curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, cause);
  if (code == CURLE_OK) code = transfer(curl, post);
  if (code == CURLE_OK) code = curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (code == CURLE_OK) report_redirect(curl, post);
  if (code != CURLE_OK) lic_post_fail(post, cause[0] == '\0' ? curl_easy_strerror(code) : cause);
  curl_easy_cleanup(curl);
  curl_slist_free_all(headers);
  return (int32_t)status;
}
