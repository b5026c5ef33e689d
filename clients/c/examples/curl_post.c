#include "curl_post.h"

#include <curl/curl.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum {
  /** How soon a cancellation is noticed. curl_easy_perform() would take up to a second. */
  POLL_MS = 20,
  /** libcurl gives each address half of the time that is left for connecting, so a dead first one costs 2 s. */
  QUICK_CONNECT_MS = 4000,
  /** With less time left, a request is not begun again. */
  REST_MS_MIN = 1000,
  /** Winsock has its own numbers for these errors. */
  WINSOCK_RESET = 10054,
  WINSOCK_REFUSED = 10061,
};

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

/**
 * libcurl's limit for connecting also covers a proxy's tunnel and the TLS handshake, which may take the request's whole
 * time. The first bytes sent show that an address has answered. CURLINFO_CONNECT_TIME_T doesn't in every version.
 * Without OpenSSL, libcurl may not trace a handshake, so a slow one without a proxy needs the second attempt.
 * libcurl does not promise to read a limit again during a transfer. If a version doesn't, that attempt applies too.
 */
// NOLINTNEXTLINE(readability-non-const-parameter): libcurl defines the signature.
static int lift_connect_limit(CURL *curl, curl_infotype event, char *bytes, size_t length, void *context) {
  (void)bytes;
  (void)length;
  const lic_post *post = context;
  if (event == CURLINFO_HEADER_OUT || event == CURLINFO_SSL_DATA_OUT)
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)post->timeout_ms);
  return 0;
}

/** A slow network gets the rest of the time in a second attempt. Nothing was posted if the first could not connect. */
static CURLcode transfer_from_any_address(CURL *curl, const lic_post *post) {
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)QUICK_CONNECT_MS);
  curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, lift_connect_limit);
  curl_easy_setopt(curl, CURLOPT_DEBUGDATA, post);
  // libcurl passes its trace to that function, and prints nothing.
  curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
  CURLcode code = transfer(curl, post);
  curl_off_t spent_us = 0;
  curl_easy_getinfo(curl, CURLINFO_TOTAL_TIME_T, &spent_us);
  long rest_ms = post->timeout_ms - (long)(spent_us / 1000);
  if (code != CURLE_OPERATION_TIMEDOUT || rest_ms < REST_MS_MIN) return code;
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, rest_ms);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, rest_ms);
  return transfer(curl, post);
}

static lic_post_fault fault_of(CURL *curl, CURLcode code, const char *cause) {
  long number = 0;
  long tunnel_status = 0;
  curl_easy_getinfo(curl, CURLINFO_OS_ERRNO, &number);
  curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &tunnel_status);
  // Some versions of libcurl report a proxy's refusal as a failure to receive.
  if (tunnel_status >= 300) return LIC_POST_OTHER;
  switch (code) {
    case CURLE_COULDNT_CONNECT:
      return number == ECONNREFUSED || number == WINSOCK_REFUSED ? LIC_POST_REFUSED : LIC_POST_OTHER;
    case CURLE_PEER_FAILED_VERIFICATION:
      return LIC_POST_CERTIFICATE;
    case CURLE_SSL_CONNECT_ERROR: {
      // Only OpenSSL's text tells a connection that was closed during the handshake from a wrong answer.
      bool is_closed = strstr(cause, "SSL_ERROR_SYSCALL") != NULL || strstr(cause, "unexpected eof") != NULL;
      return is_closed || number == ECONNRESET || number == WINSOCK_RESET ? LIC_POST_BROKEN : LIC_POST_OTHER;
    }
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM:
      return LIC_POST_BROKEN;
    default:
      return LIC_POST_OTHER;
  }
}

static void report_retry_after(CURL *curl, lic_post *post) {
#if CURL_AT_LEAST_VERSION(7, 84, 0)
  struct curl_header *header = NULL;
  if (curl_easy_header(curl, "Retry-After", 0, CURLH_HEADER, -1, &header) == CURLHE_OK)
    lic_post_retry_after(post, header->value);
#else
  curl_off_t seconds = 0;
  char value[32];
  curl_easy_getinfo(curl, CURLINFO_RETRY_AFTER, &seconds);
  snprintf(value, sizeof value, "%" CURL_FORMAT_CURL_OFF_T, seconds);
  lic_post_retry_after(post, value);
#endif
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
  if (code == CURLE_OK) code = transfer_from_any_address(curl, post);
  if (code == CURLE_OK) code = curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (code == CURLE_OK) report_redirect(curl, post);
  if (code == CURLE_OK) report_retry_after(curl, post);
  if (code != CURLE_OK)
    lic_post_fail_as(post, fault_of(curl, code, cause), cause[0] == '\0' ? curl_easy_strerror(code) : cause);
  curl_easy_cleanup(curl);
  curl_slist_free_all(headers);
  return (int32_t)status;
}
