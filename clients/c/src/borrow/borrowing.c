#include "borrow/borrowing.h"

#include <stdlib.h>
#include <string.h>

#include "base/dates.h"
#include "base/failure.h"
#include "borrow/borrow_clock.h"
#include "borrow/borrow_issuer.h"
#include "client/waiting.h"
#include "json/write.h"
#include "local/borrow_file.h"
#include "seats/borrowed.h"
#include "seats/seat_step.h"

enum {
  /** The protocol's limit for a message, less the other fields of `present`. */
  PRESENTED_BYTES_MAX = 524288 - 64,
};

static const struct borrow_record no_borrow = {BORROW_NONE, NULL, NULL, 0};

/** For a step whose failure must not replace the error that has led to it. */
static void save_if_possible(const struct borrowing *borrowing, const struct borrow_record *record) {
  lic_error ignored;
  borrow_file_save(borrowing->path, record, &ignored);
}

/** If `token` is not NULL, it receives the token of the answer, which the caller frees. */
static bool run_call(const struct borrowing *borrowing, struct call *call, char **token) {
  client_lock(borrowing->client);
  bool is_done = waiting_run(borrowing->client, borrowing->triad, call, &borrowing->request, borrowing->error);
  if (is_done && token != NULL) {
    *token = call->token;
    call->token = NULL;
  }
  client_unlock(borrowing->client);
  return is_done;
}

/** A return in progress. If it is refused, renaming a spare file restores the borrow even on a full disk. */
struct pending_return {
  const struct borrowing *borrowing;
  struct borrow_record returning;
  struct borrow_record restored;
  struct buffer spare;
  bool has_spare;
  /** The borrow's own file has the record `returning`. */
  bool is_recorded;
};

static bool record_return(struct pending_return *pending) {
  const struct borrowing *borrowing = pending->borrowing;
  pending->has_spare = borrow_file_save(pending->spare.bytes, &pending->restored, borrowing->error);
  if (pending->has_spare && !pending->is_recorded)
    pending->is_recorded = borrow_file_save(borrowing->path, &pending->returning, borrowing->error);
  return pending->is_recorded;
}

static bool move_aside(struct pending_return *pending) {
  pending->has_spare = borrow_file_move(pending->borrowing->path, pending->spare.bytes, pending->borrowing->error);
  return pending->has_spare;
}

/** The product stops using the seats before their return is sent (guarantee L5 Ending grants). */
static bool disable(struct pending_return *pending, bool (*change_file)(struct pending_return *)) {
  lic_client *client = pending->borrowing->client;
  monitor_lock(&client->marking);
  bool is_disabled = change_file(pending);
  client_lock(client);
  if (is_disabled) seats_end_borrow(client, pending->returning.id);
  client_unlock(client);
  monitor_unlock(&client->marking);
  return is_disabled;
}

static bool return_there(const struct borrowing *borrowing, const void *id) {
  struct call *call = waiting_new_call(borrowing->client, CALL_RETURN, 0, borrowing->error);
  if (call == NULL) return false;
  text_copy(call->id, sizeof call->id, id);
  if (run_call(borrowing, call, NULL)) return true;
  if (borrowing->refuser != NULL && failure_is(borrowing->error, "BORROW_NOT_RETURNABLE"))
    *borrowing->refuser = borrowing->triad;
  return false;
}

static bool ask_to_return(const struct borrowing *borrowing, const struct borrow_record *record) {
  // The servers that have just lent a borrow need no search.
  if (borrowing->triad != NULL) return return_there(borrowing, record->id);
  return borrow_issuer_ask(borrowing, record->token, return_there, record->id);
}

static bool reach_there(const struct borrowing *borrowing, const void *unused) {
  (void)unused;
  return borrow_clock_reach_server(borrowing);
}

static bool reach_issuer(const struct borrowing *borrowing, const struct borrow_record *record) {
  if (borrowing->triad != NULL) return borrow_clock_reach_server(borrowing);
  return borrow_issuer_ask(borrowing, record->token, reach_there, NULL);
}

/** On Windows, a removed file keeps its name while it is open, and saving a mark opens it. */
static bool remove_file(const struct borrowing *borrowing) {
  monitor_lock(&borrowing->client->marking);
  bool is_removed = borrow_file_save(borrowing->path, &no_borrow, borrowing->error);
  monitor_unlock(&borrowing->client->marking);
  return is_removed;
}

static bool run_return(struct pending_return *pending) {
  const struct borrowing *borrowing = pending->borrowing;
  lic_error ignored;
  // A full disk still allows moving the file aside. That may lose the id, so the issuer has to be reachable.
  bool is_disabled =
      disable(pending, record_return) || (reach_issuer(borrowing, &pending->returning) && disable(pending, move_aside));
  bool is_returned = is_disabled && ask_to_return(borrowing, &pending->returning);
  bool is_refused = !is_returned && failure_is(borrowing->error, "BORROW_NOT_RETURNABLE");
  if (is_refused && pending->has_spare && borrow_file_move(pending->spare.bytes, borrowing->path, &ignored))
    return false;
  borrow_file_save(pending->spare.bytes, &no_borrow, &ignored);
  if (is_returned) return remove_file(borrowing);
  if (is_refused) {
    save_if_possible(borrowing, &pending->restored);
  } else if (is_disabled && !pending->is_recorded) {
    save_if_possible(borrowing, &pending->returning);
  }
  return false;
}

static bool send_return(const struct borrowing *borrowing, const struct borrow_record *record, const char *id) {
  struct pending_return pending = {
      .borrowing = borrowing,
      .returning = {BORROW_RETURNING, id, record->token, record->mark_ms},
      .restored = {record->token == NULL ? BORROW_PENDING : BORROW_USABLE, id, record->token, record->mark_ms},
      .is_recorded = record->stage == BORROW_RETURNING,
  };
  BUFFER_JOIN(&pending.spare, borrowing->path, ".returning");
  bool is_returned = pending.spare.has_failed ? fail_without_memory(borrowing->error) : run_return(&pending);
  buffer_free(&pending.spare);
  return is_returned;
}

static bool has_expired(const struct borrow_record *record, const struct token *token) {
  return greater(record->mark_ms, system_now().wall_ms) >= token->offer.until_ms;
}

/** A forbidden return is refused here, since the attempt would disable the borrow while no server is reachable. */
static bool return_token(const struct borrowing *borrowing, const struct borrow_record *record,
                         const struct token *token) {
  bool is_over = borrowed_next_mark_ms(token, record->mark_ms, system_now().wall_ms) >= token->offer.until_ms;
  if (is_over || !token_is_never_returnable(token)) return send_return(borrowing, record, token->id);
  return fail(borrowing->error, "BORROW_NOT_RETURNABLE",
              "The license forbids returning \"%s\" early. The borrow stays valid until %s.", token->offer.feature,
              date_format_end(token->offer.until_ms).text);
}

static bool return_record(const struct borrowing *borrowing, const struct borrow_record *record) {
  if (record->stage == BORROW_NONE) return true;
  if (record->stage != BORROW_USABLE) return send_return(borrowing, record, record->id);
  struct token token;
  bool is_returned = token_verify(&token, record->token, &borrowing->client->trust, borrowing->error) &&
                     return_token(borrowing, record, &token);
  token_free(&token);
  return is_returned;
}

bool borrowing_return(const struct borrowing *borrowing) {
  struct borrow_file file;
  bool is_returned =
      borrow_file_load(&file, borrowing->path, borrowing->error) && return_record(borrowing, &file.record);
  borrow_file_free(&file);
  return is_returned;
}

static bool check_clock_there(const struct borrowing *borrowing, const void *unused) {
  (void)unused;
  return borrow_clock_check(borrowing);
}

static bool check_clock(const struct borrowing *borrowing) {
  return borrow_issuer_ask_first(borrowing, check_clock_there, NULL);
}

/** Makes room for a new borrow in a file that has a valid token. */
static bool clear_token(const struct borrowing *borrowing, const struct borrow_record *record,
                        const struct token *token) {
  if (!has_expired(record, token)) {
    return fail(borrowing->error, "BORROW_EXISTS",
                "\"%s\" is already borrowed for host %s until %s. Return it first, or use another file.",
                token->offer.feature, token->host, date_format_end(token->offer.until_ms).text);
  }
  if (!check_clock(borrowing)) return false;
  // Only its own host can know whether the borrow is in use.
  if (!token_is_for_host(token, borrowing->client->identity.host)) return true;
  // The servers keep the seats for some time after the expiry.
  return send_return(borrowing, record, token->id) || failure_is(borrowing->error, "BORROW_NOT_RETURNABLE");
}

/** A token that can't be verified can't be returned. Its seats are free once it is over, as under a retired key. */
static bool clear_unverified(const struct borrowing *borrowing, const char *text) {
  if (failure_is(borrowing->error, "CRYPTO_UNSUPPORTED")) return false;
  struct json token;
  json_parse(&token, text, strlen(text), JSON_MESSAGE);
  bool is_over = system_now().wall_ms >= json_whole_or(&token, "untilMs", NEVER_MS);
  json_free(&token);
  return is_over ? check_clock(borrowing) : borrow_file_fail_damaged(borrowing->path, borrowing->error);
}

/**
 * An unanswered earlier request is returned first, in case it was granted. The clock is checked before any change, so
 * that a wrong one destroys no valid borrow.
 */
static bool clear_record(const struct borrowing *borrowing, const struct borrow_record *record) {
  if (record->stage == BORROW_NONE) return true;
  if (record->stage != BORROW_USABLE) return check_clock(borrowing) && return_record(borrowing, record);
  struct token token;
  bool is_clear = token_verify(&token, record->token, &borrowing->client->trust, borrowing->error)
                      ? clear_token(borrowing, record, &token)
                      : clear_unverified(borrowing, record->token);
  token_free(&token);
  return is_clear;
}

static bool check_new_token(const struct borrowing *borrowing, const struct token *token, const char *id) {
  const lic_client *client = borrowing->client;
  struct token_check check = {&client->trust, client->identity.host, &borrowing->wanted, system_now().wall_ms};
  struct covered terms;
  if (!token_check(token, &check, &terms, borrowing->error)) return false;
  if (text_equal(token->id, id)) return true;
  return fail(borrowing->error, "BORROW_INVALID", "The server sent the wrong borrow token. Try again.");
}

/** Saves a token that passes its checks, and otherwise returns the borrow. */
static bool keep_token(const struct borrowing *borrowing, const struct borrow_record *pending, const char *text) {
  struct token token;
  bool is_valid = token_verify(&token, text, &borrowing->client->trust, borrowing->error) &&
                  check_new_token(borrowing, &token, pending->id);
  struct borrow_record usable = {BORROW_USABLE, NULL, text, greater(token.offer.since_ms, pending->mark_ms)};
  token_free(&token);
  if (is_valid) return borrow_file_save(borrowing->path, &usable, borrowing->error);
  lic_error ignored;
  struct borrowing undoing = {
      .client = borrowing->client, .triad = borrowing->triad, .path = borrowing->path, .error = &ignored};
  send_return(&undoing, pending, pending->id);
  return false;
}

/** The file has the pending record. Its mark is a license time that is known to have passed. */
static bool ask_for(const struct borrowing *borrowing, const struct borrow_record *pending) {
  struct call *call = waiting_new_call(borrowing->client, CALL_BORROW, 1, borrowing->error);
  if (call == NULL) return false;
  text_copy(call->id, sizeof call->id, pending->id);
  call->items[0].wanted = borrowing->wanted;
  call->borrow_ms = borrowing->request.borrow_ms;
  call->borrow_until_ms = borrowing->request.borrow_until_ms;
  char *token = NULL;
  if (!run_call(borrowing, call, &token)) {
    // After any other failure the outcome is unknown.
    bool is_final = borrowing->error->status == LIC_DENIED || failure_is(borrowing->error, "REFUSED");
    if (is_final) save_if_possible(borrowing, &no_borrow);
    return false;
  }
  bool is_kept = keep_token(borrowing, pending, token);
  free(token);
  return is_kept;
}

/**
 * Recovers an earlier borrow whose answer never arrived, and whose return the servers have just refused. They send a
 * borrow again that is requested under its id, so it serves a new request for the same seats, with its first expiry.
 */
static bool fetch_unanswered(const struct borrowing *borrowing, const char *id) {
  const char *details = borrowing->error->details;
  struct json facts;
  json_parse(&facts, details, strlen(details), JSON_MESSAGE);
  int64_t until_ms = json_whole(&facts, "untilMs");
  bool is_same = json_is(&facts, "feature", borrowing->wanted.feature) &&
                 json_number(&facts, "count") == borrowing->wanted.count && until_ms >= 1 && until_ms <= JSON_WHOLE_MAX;
  struct borrow_record pending = {BORROW_PENDING, id, NULL, json_whole(&facts, "atMs")};
  json_free(&facts);
  if (!is_same) return false;
  struct borrowing again = *borrowing;
  again.triad = *borrowing->refuser;
  again.request.borrow_ms = 0;
  again.request.borrow_until_ms = until_ms;
  return ask_for(&again, &pending);
}

static bool take_there(const struct borrowing *borrowing, const void *unused) {
  (void)unused;
  if (!borrow_clock_check(borrowing)) return false;
  char id[ID_SIZE];
  crypto_random_id(id, sizeof id);
  struct borrow_record pending = {BORROW_PENDING, id, NULL, 0};
  return borrow_file_save(borrowing->path, &pending, borrowing->error) && ask_for(borrowing, &pending);
}

static bool take_into(const struct borrowing *borrowing, const struct borrow_record *earlier) {
  struct triad *refuser = NULL;
  struct borrowing clearing = *borrowing;
  clearing.refuser = &refuser;
  if (clear_record(&clearing, earlier)) return borrow_issuer_ask_first(borrowing, take_there, NULL);
  return refuser != NULL && earlier->token == NULL && fetch_unanswered(&clearing, earlier->id);
}

bool borrowing_take(const struct borrowing *borrowing) {
  struct borrow_file file;
  bool is_taken = borrow_file_load(&file, borrowing->path, borrowing->error) && take_into(borrowing, &file.record);
  borrow_file_free(&file);
  return is_taken;
}

/** A server can't read the id of a message that is too long, so it would never answer. */
static bool fits_message(const char *token) {
  struct buffer quoted = {0};
  json_put_text(&quoted, NULL, token);
  bool fits = quoted.length <= PRESENTED_BYTES_MAX;
  buffer_free(&quoted);
  return fits;
}

/** Only a key and a signature follow the list of licenses, so its bracket is the last. */
static void remove_licenses(char *token) {
  static const char opening[] = "\"licenses\":[";
  char *from = strstr(token, opening);
  const char *end = from == NULL ? NULL : strrchr(from, ']');
  if (end != NULL) memmove(from + strlen(opening), end, strlen(end) + 1);
}

static bool present_there(const struct borrowing *borrowing, const void *token) {
  struct call *call = waiting_new_call(borrowing->client, CALL_PRESENT, 0, borrowing->error);
  if (call == NULL) return false;
  call->token = text_duplicate(token);
  if (call->token != NULL) return run_call(borrowing, call, NULL);
  free(call);
  return fail_without_memory(borrowing->error);
}

/** Presents a token, without its licenses if they don't fit the message. */
static bool present_token(const struct borrowing *borrowing, const char *token) {
  char *sent = text_duplicate(token);
  if (sent == NULL) return fail_without_memory(borrowing->error);
  if (!fits_message(sent)) remove_licenses(sent);
  bool is_presented = false;
  if (fits_message(sent))
    is_presented = borrow_issuer_ask(borrowing, token, present_there, sent);
  else
    fail(borrowing->error, "REFUSED", "The borrow is too long to be presented. It remains valid until it expires.");
  free(sent);
  return is_presented;
}

bool borrowing_present(const struct borrowing *borrowing) {
  struct borrow_file file;
  bool is_presented =
      borrow_file_load_usable(&file, borrowing->path, borrowing->error) && present_token(borrowing, file.record.token);
  borrow_file_free(&file);
  return is_presented;
}
