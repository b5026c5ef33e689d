#include "refresh/refresh_request.h"

#include "activation/service.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "json/write.h"
#include "refresh/poster.h"

struct record *refresh_request_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                      lic_error *error) {
  struct record *record = activations_accept(&client->activations, answer, old, error);
  if (record == NULL || error->status == LIC_OK) return record;
  client_lock(client);
  log_add(&client->log, "activation %s kept in memory: %s", record->id, error->message);
  client_unlock(client);
  if (old != NULL) return record;
  records_free(record);
  return NULL;
}

bool refresh_request_send(lic_client *client, const struct refresh_claim *claim, const lic_canceller *canceller,
                          lic_error *error) {
  const struct record *old = claim->record;
  struct exchange exchange = {.path = "/v1/refresh", .canceller = canceller, .is_hurried = claim->is_hurried};
  json_open(&exchange.body, NULL, '{');
  json_put_text(&exchange.body, "token", json_text(&old->fields, "token"));
  service_put_key_ids(&exchange.body, client->trust.vendor_keys);
  if (!old->is_hosted) record_put_host(&exchange.body, error);
  json_close(&exchange.body, '}');
  struct record *record =
      poster_exchange(client, &exchange, error) ? refresh_request_accept(client, &exchange.answer, old, error) : NULL;
  bool is_done = record != NULL;
  buffer_free(&exchange.answer);
  refresh_claim_finish(claim, record, error);
  records_free(record);
  client_lock(client);
  if (is_done) log_add(&client->log, "activation %s refreshed", old->id);
  if (!is_done) log_add(&client->log, "refresh of %s failed: %s: %s", old->id, error->code, error->message);
  client_unlock(client);
  return is_done;
}

bool refresh_request_pause(void *canceller, int64_t pause_ms) {
  return waiting_pause(((lic_canceller *)canceller)->client, canceller, system_now().monotonic_ms + pause_ms);
}
