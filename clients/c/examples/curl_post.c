#include "curl_post.h"

#include <curl/curl.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum {
  /** How soon a cancellation is noticed. curl_easy_perform() would take up to a second. */
  POLL_MS = 20,
  /** An address that has not answered after this many polls is passed over, so a dead first one costs 2 s. */
  CONNECT_POLLS_MAX = 2000 / POLL_MS,
  /** After this many addresses, libcurl's own limits apply. */
  ADDRESSES_MAX = 32,
  /** Winsock has its own numbers for these errors. */
  WINSOCK_RESET = 10054,
  WINSOCK_REFUSED = 10061,
};

/**
 * The search for an address that answers. Older versions of libcurl wait for a dead one for half of the request's time.
 * CURLOPT_CONNECTTIMEOUT_MS can't shorten that, because it also limits the lookup, a tunnel and the TLS handshake.
 */
struct search {
  struct sockaddr_storage tried[ADDRESSES_MAX];
  size_t tried_count;
  /** The polls that are left for the newest address. It is 0 until a transfer has opened a socket. */
  int polls_left;
  /** From then on, no address is passed over, and no transfer is begun again. */
  bool is_over;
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

/** Notes an address. Returns false if it has been tried before. */
static bool admit_address(struct search *search, const struct curl_sockaddr *address) {
  if (search->tried_count == ADDRESSES_MAX || address->addrlen > sizeof *search->tried) search->is_over = true;
  if (search->is_over) return true;
  const void *bytes = &address->addr;
  for (size_t i = 0; i < search->tried_count; i++) {
    if (memcmp(&search->tried[i], bytes, address->addrlen) == 0) return false;
  }
  memcpy(&search->tried[search->tried_count++], bytes, address->addrlen);
  search->polls_left = CONNECT_POLLS_MAX;
  return true;
}

/** Without a socket, libcurl goes on to the name's next address. */
static curl_socket_t open_socket(void *search, curlsocktype purpose, struct curl_sockaddr *address) {
  (void)purpose;
  if (!admit_address(search, address)) return CURL_SOCKET_BAD;
  int type = address->socktype;
#ifdef SOCK_CLOEXEC
  type |= SOCK_CLOEXEC;
#endif
  return socket(address->family, type, address->protocol);
}

/**
 * The first bytes sent show that an address has answered. CURLINFO_CONNECT_TIME_T doesn't in every version.
 * Without OpenSSL, libcurl may not trace a handshake, so a slow one without a proxy needs the last transfer.
 */
// NOLINTNEXTLINE(readability-non-const-parameter): libcurl defines the signature.
static int note_sent_bytes(CURL *curl, curl_infotype event, char *bytes, size_t length, void *context) {
  (void)curl;
  (void)bytes;
  (void)length;
  struct search *search = context;
  if (event == CURLINFO_HEADER_OUT || event == CURLINFO_SSL_DATA_OUT) search->is_over = true;
  return 0;
}

/** Returns CURLE_AGAIN if the addresses that it has tried are silent. Nothing has been posted then. */
static CURLcode await_result(CURLM *multi, const lic_post *post, struct search *search) {
  int count = 0;
  while (!lic_post_is_cancelled(post) && curl_multi_perform(multi, &count) == CURLM_OK && count > 0) {
    bool is_connecting = !search->is_over && search->polls_left > 0;
    if (is_connecting && --search->polls_left == 0) return CURLE_AGAIN;
    if (curl_multi_poll(multi, NULL, 0, POLL_MS, NULL) != CURLM_OK) break;
  }
  const CURLMsg *end = curl_multi_info_read(multi, &count);
  return end == NULL ? CURLE_ABORTED_BY_CALLBACK : end->data.result;
}

static CURLcode transfer(CURLM *multi, CURL *curl, const lic_post *post, struct search *search) {
  if (curl_multi_add_handle(multi, curl) != CURLM_OK) return CURLE_FAILED_INIT;
  CURLcode code = await_result(multi, post, search);
  curl_multi_remove_handle(multi, curl);
  return code;
}

/** The transfers share one multi handle, which caches the lookup. A cancellation limits their total time. */
static CURLcode transfer_from_any_address(CURL *curl, const lic_post *post, struct search *search) {
  CURLM *multi = curl_multi_init();
  if (multi == NULL) return CURLE_OUT_OF_MEMORY;
#if CURL_AT_LEAST_VERSION(8, 20, 0)
  // In these versions, lookups belong to the multi handle, whose cleanup would wait for them.
  curl_multi_setopt(multi, CURLMOPT_QUICK_EXIT, 1L);
#endif
  curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, open_socket);
  curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, search);
  curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, note_sent_bytes);
  curl_easy_setopt(curl, CURLOPT_DEBUGDATA, search);
  // libcurl passes its trace to that function, and prints nothing.
  curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
  CURLcode code = transfer(multi, curl, post, search);
  while (code == CURLE_AGAIN && !search->is_over) code = transfer(multi, curl, post, search);
  bool has_no_address_left = code == CURLE_COULDNT_CONNECT && search->polls_left == 0;
  if (has_no_address_left) {
    // The network may only be slow, so the last transfer gets the rest of the time.
    search->is_over = true;
    code = transfer(multi, curl, post, search);
  }
  curl_multi_cleanup(multi);
  return code;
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
  struct search search = {0};
  CURL *curl = curl_easy_init();
  struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
  CURLcode code = curl == NULL || headers == NULL ? CURLE_OUT_OF_MEMORY : configure(curl, post, headers);
  if (code == CURLE_OK) code = curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, cause);
  if (code == CURLE_OK) code = transfer_from_any_address(curl, post, &search);
  if (code == CURLE_OK) code = curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (code == CURLE_OK) report_redirect(curl, post);
  if (code == CURLE_OK) report_retry_after(curl, post);
  if (code != CURLE_OK)
    lic_post_fail_as(post, fault_of(curl, code, cause), cause[0] == '\0' ? curl_easy_strerror(code) : cause);
  curl_easy_cleanup(curl);
  curl_slist_free_all(headers);
  return (int32_t)status;
}
