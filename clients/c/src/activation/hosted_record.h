// The service's answer for a key for hosted seats (docs/reference/activation.md, Hosted seats). Nothing here does I/O.
#ifndef LIC_ACTIVATION_HOSTED_RECORD_H
#define LIC_ACTIVATION_HOSTED_RECORD_H

#include "activation/last_attempt.h"
#include "logic/access.h"

#define HOSTED_UNEXPECTED_ANSWER "the response is not the record for these hosted seats"

/** The addresses that speak TLS. */
void hosted_record_addresses(const struct record *record, struct address_list *list);

/** All zeros if the addresses are those of the customer's own servers. */
struct access hosted_record_access(const struct record *record);

/** Writes the text of the file: the known fields, and the service for the `lic` command. */
void hosted_record_write(struct buffer *text, const struct record *record, const char *url, const char *vendor_keys);

/** The pause that a request carries over. That of an outage long ago must not start again. */
int64_t hosted_record_kept_pause_ms(const struct last_attempt *last, int64_t wall_ms);

/**
 * Whether the pause rules out a request for a record that may be outdated. A call that the server has refused needs the
 * present reason, so it obeys only the length of the first pause.
 */
bool hosted_record_is_paused(const struct last_attempt *last, bool has_refused_call, int64_t wall_ms);

/** The pause that a request writes if it is made because the record may be outdated. One during a pause keeps it. */
int64_t hosted_record_next_pause_ms(const struct last_attempt *last, int64_t wall_ms);

/** Whether the service has said that the sale is being moved to the customer's own servers. */
bool hosted_record_is_moving(const struct last_attempt *last);

/**
 * For an attempt that has its error. The pause stays short during a move, and while a seat is lost and the service is
 * out of reach, so that programs soon find their servers.
 */
void hosted_record_note_failure(struct last_attempt *last, bool has_lost_seat);

#endif
