#include "logic/engine.h"

#include "base/failure.h"
#include "logic/handover.h"
#include "logic/messages.h"
#include "logic/outage.h"
#include "logic/patience.h"
#include "logic/storm.h"

enum {
  /** A silent connection is replaced after this time. The time doubles, since the server may just be slow. */
  SILENCE_MS_MIN = 3000,
  SILENCE_MS_MAX = 20000,
  /** How long an accepted connection gets for its handshake while a call waits. */
  URGENT_HANDSHAKE_WAIT_MS = 3000,
  /** Multiplies the timeout while a server is slow to welcome, a sign of load (guarantee F4 Finding control). */
  BUSY_WAIT_FACTOR = 3,
  /** The monotonic clock continues during a sleep, which therefore shows as a step that is this late. */
  SLEEP_MS_MIN = 5000,
};

void engine_init(struct engine *engine, struct clock *clock, struct trust *trust, const struct identity *identity,
                 const struct address_list *addresses) {
  engine->clock = clock;
  engine->trust = trust;
  servers_init(&engine->servers, addresses, engine->clock);
  issuer_init(&engine->issuer, trust, engine->clock);
  holdings_init(&engine->holdings, &engine->issuer, engine->clock);
  engine->calls = (struct calls){.clock = engine->clock, .holdings = &engine->holdings};
  session_init(&engine->session, identity, &engine->calls);
  engine->timeout_ms = engine->search_from_ms = engine->lost_since_ms = engine->due_ms = NEVER_MS;
  engine->silence_ms = SILENCE_MS_MIN;
  engine->gave_up_ms = LONG_AGO_MS;
}

void engine_free(struct engine *engine) {
  session_free(&engine->session);
  calls_free(&engine->calls);
  holdings_free(&engine->holdings);
  link_free(&engine->issuer.fetch_link);
  servers_free(&engine->servers);
}

size_t engine_link_count(const struct engine *engine) { return 1 + engine->servers.count; }

struct link *engine_link(struct engine *engine, size_t index) {
  return index == 0 ? &engine->issuer.fetch_link : &engine->servers.links[index - 1];
}

/** Only the first of several calls does this, so that a slow network can complete a dial. */
static void hurry_search(struct engine *engine) {
  if (calls_are_urgent(&engine->calls)) return;
  servers_end_pauses(&engine->servers);
  const struct link *link = engine->session.link;
  if (link == NULL || link->role == LINK_GIVEN_UP) servers_cancel_swallowed_dials(&engine->servers);
}

void engine_begin(struct engine *engine, struct call *call) {
  hurry_search(engine);
  calls_add(&engine->calls, call);
}

void engine_release(struct engine *engine, struct holding *holding) {
  if (holding->is_live) hurry_search(engine);
  calls_release(&engine->calls, holding);
}

void engine_move(struct engine *engine, const struct address_list *addresses) {
  servers_replace(&engine->servers, addresses);
  calls_note_progress(&engine->calls);
}

bool engine_is_reconnecting(const struct engine *engine, int64_t since_ms) {
  const struct session *session = &engine->session;
  if (!calls_are_pending(&engine->calls)) return false;
  if (engine->gave_up_ms >= since_ms) return !servers_have_failed(&engine->servers, engine->gave_up_ms, false);
  return session->link != NULL && engine->clock->now.monotonic_ms >= session->waiting_since_ms + PATIENCE_MS_MIN;
}

void engine_link_opened(struct engine *engine, struct link *link, const char *certificate_hash) {
  struct introduction client = {engine->trust, engine->session.receipt, &engine->access, engine->processes};
  link_greet(link, certificate_hash, &client);
}

/** Only the record has the present addresses of hosted seats, and no other server may get their proof. */
static void learn(struct engine *engine, const struct link *link, const struct json *message) {
  if (access_is_set(&engine->access) || link->role == LINK_RETIRED) return;
  servers_learn(&engine->servers, message);
  if (message_is(message, "welcome")) servers_pick(&engine->servers, link, message);
}

static void answer_about_processes(const struct engine *engine, struct link *link, const struct json *question) {
  if (!link->has_named_process) return;
  struct buffer answer = processes_answer(engine->processes, question);
  link_send(link, &answer);
}

static void receive(struct engine *engine, struct link *link, const struct json *message) {
  bool is_fetch = link == &engine->issuer.fetch_link;
  if (link->stage == LINK_GREETING) {
    if (!link_check_welcome(link, message, engine->trust) || is_fetch) return;
    servers_keep(&engine->servers, link);
    learn(engine, link, message);
  } else if (message_is(message, "checkProcesses")) {
    answer_about_processes(engine, link, message);
  } else if (message_is(message, "control") && !is_fetch) {
    link_update_view(link, message);
    learn(engine, link, message);
  } else if (link == engine->session.link && link->dials == engine->link_dials) {
    int64_t waiting_since_ms = engine->session.waiting_since_ms;
    session_receive(&engine->session, message);
    // A connection that owes nothing has answered a probe.
    bool has_answered = engine->session.waiting_since_ms != waiting_since_ms || waiting_since_ms == NEVER_MS;
    if (has_answered) servers_keep(&engine->servers, link);
    if (engine->session.waiting_since_ms == NEVER_MS) engine->silence_ms = SILENCE_MS_MIN;
  }
}

void engine_link_received(struct engine *engine, struct link *link) {
  struct json message;
  while (link_next_message(link, &message)) {
    receive(engine, link, &message);
    json_free(&message);
  }
}

/** When the answer that the session's server owes is late. */
static int64_t overdue_at_ms(const struct session *session) {
  return session->waiting_since_ms + greater(session->link->view.repeat_after_ms, 2 * session->answer_ms);
}

/** When another connection is dialled beside the session's. A lost client does not wait longer for a resume either. */
static int64_t give_up_at_ms(const struct engine *engine) {
  const struct session *session = &engine->session;
  int64_t redial_at_ms = greater(servers_redial_at_ms(session->link, engine->lost_since_ms), overdue_at_ms(session));
  return lesser(session->waiting_since_ms + patience_ms(session, engine->timeout_ms), redial_at_ms);
}

/** The silent connection stays open until drop_silent_link(), since its server may just be slow. */
static void give_up_silent_link(struct engine *engine) {
  struct session *session = &engine->session;
  if (session->link == NULL || session->link->role == LINK_GIVEN_UP || !link_is_open(session->link)) return;
  if (!clock_waited(engine->clock, session->waiting_since_ms, give_up_at_ms(engine))) return;
  engine->gave_up_ms = engine->clock->now.monotonic_ms;
  servers_give_up(&engine->servers, session->link);
}

static bool is_lost(const struct engine *engine) { return engine->lost_since_ms != NEVER_MS; }

/** How long an answer may be overdue before its connection is closed. */
static int64_t tolerated_silence_ms(const struct engine *engine) {
  const struct session *session = &engine->session;
  bool is_resuming = session->resume.number != 0;
  if (is_lost(engine) && !is_resuming) return SILENCE_MS_MIN;
  int64_t in_storm_ms = storm_ms(session);
  // The server may have frozen after its welcome, and another may take over its address.
  if (is_resuming && !is_lost(engine))
    in_storm_ms = lesser(in_storm_ms, storm_wait_limit_ms(session, session->resume.at.monotonic_ms));
  return greater(engine->silence_ms, in_storm_ms);
}

static void drop_silent_link(struct engine *engine) {
  struct session *session = &engine->session;
  if (session->link == NULL) return;
  int64_t drop_at_ms = overdue_at_ms(session) + tolerated_silence_ms(engine);
  if (!clock_waited(engine->clock, session->waiting_since_ms, drop_at_ms)) return;
  engine->silence_ms = lesser(2 * engine->silence_ms, SILENCE_MS_MAX);
  engine->gave_up_ms = engine->clock->now.monotonic_ms;
  link_fail(session->link, "NO_SERVER", "no answer");
}

/** A new term ends the binding, also at the same server. */
static void choose_link(struct engine *engine) {
  struct session *session = &engine->session;
  struct link *link = servers_best(&engine->servers, session->link, engine->search_from_ms);
  bool is_unchanged = link == NULL || (link->dials == engine->link_dials && link->view.term == engine->term);
  if (link == session->link && is_unchanged) return;
  session_use(session, link);
  if (link == NULL) return;
  engine->link_dials = link->dials;
  engine->term = link->view.term;
  issuer_use(&engine->issuer, link);
}

static bool is_hopeless(const struct engine *engine, const struct call *call) {
  return call->has_caller && !call_releases(call) &&
         servers_have_failed(&engine->servers, call->began_ms, !call->fails_fast);
}

static void give_up(struct engine *engine, struct call *call) {
  if (call->stage == STAGE_QUEUED && engine->session.is_bound) {
    fail(&call->error, "WAIT_OVER", "No seat of \"%s\" became free in time.", call->items[0].wanted.feature);
  } else if (engine->session.is_busy && engine->session.is_store_full) {
    fail(&call->error, "BUSY",
         "The vendor's storage for hosted seats is full, so seats can't be checked out or in. Try again later.");
  } else if (engine->session.is_busy) {
    fail(&call->error, "BUSY", "The license server is overloaded. Try again later.");
  } else {
    int64_t waited_ms = engine->clock->now.monotonic_ms - call->began_ms;
    outage_explain(&engine->servers, &engine->access, engine->gave_up_ms, waited_ms, &call->error);
    blocked_time_advise(&engine->clock->blocked, call->began_ms, engine->clock->now.monotonic_ms, &call->error);
  }
  calls_abandon(&engine->calls, call);
}

/** Whether the call's timeout is running. The caller's wait for a seat keeps real time instead. */
static bool awaits_answer(const struct call *call) {
  return call->stage != STAGE_QUEUED && call->stage != STAGE_POSTPONED && !is_never(call->timeout_ms);
}

/** By how much blocks postpone the call's deadline. */
static int64_t extension_ms(struct clock *clock, const struct call *call) {
  if (!awaits_answer(call)) return 0;
  if (call->kind == CALL_CONSUME && clock_reached(clock, call->began_ms + CONSUME_MS_MAX)) return 0;
  return blocked_time_extension_ms(&clock->blocked, call->deadline_ms - call->timeout_ms);
}

static bool has_reached_deadline(struct engine *engine, const struct call *call) {
  int64_t blocked_ms = extension_ms(engine->clock, call);
  if (!clock_reached(engine->clock, call->deadline_ms + blocked_ms)) return false;
  bool seeks_leader = call->stage == STAGE_UNSENT || call->stage == STAGE_IN_FLIGHT;
  if (!seeks_leader) return true;
  int64_t longest_ms = call->timeout_ms;
  if (servers_are_welcoming(&engine->servers, call->timeout_ms + blocked_ms)) longest_ms *= BUSY_WAIT_FACTOR;
  if (servers_are_resolving(&engine->servers, call->timeout_ms + blocked_ms)) longest_ms += LOOKUP_MS_MAX;
  if (call->kind == CALL_CONSUME) longest_ms = lesser(longest_ms, CONSUME_MS_MAX);
  return clock_reached(engine->clock, call->deadline_ms - call->timeout_ms + longest_ms + blocked_ms);
}

static void review_call(struct engine *engine, struct call *call) {
  if (call->stage == STAGE_CHECKING) handover_try(&engine->calls, call);
  if (call->kind == CALL_CONNECT && engine->watch.state == LIC_HEALTH_AVAILABLE) calls_finish(call);
  if (call->has_result) return;
  bool is_due = has_reached_deadline(engine, call);
  if (is_due && call->stage == STAGE_POSTPONED) {
    call->deadline_ms = NEVER_MS;
    calls_repeat(&engine->calls, call);
  } else if (is_due || (call->stage != STAGE_QUEUED && is_hopeless(engine, call))) {
    give_up(engine, call);
  } else if (awaits_answer(call)) {
    // Sets the alarm, whose lateness shows a block.
    clock_reached(engine->clock, engine->clock->now.monotonic_ms + BLOCK_CHECK_EVERY_MS);
  }
}

static void review(struct engine *engine) {
  holdings_review(&engine->holdings);
  // A call that is repeated moves to the end of the list, so its successor is read first.
  for (struct call *call = calls_first_to_review(&engine->calls), *next = NULL; call != NULL; call = next) {
    next = call->next;
    review_call(engine, call);
  }
  for (struct holding *holding = engine->holdings.first_awake; holding != NULL; holding = holding->next_awake) {
    if (holding_has_ended(holding) && !holding->awaits_product) calls_release(&engine->calls, holding);
  }
  calls_sweep(&engine->calls);
}

/** The machine may wake on another network, where the earlier connections and failures mean nothing. */
static void notice_sleep(struct engine *engine) {
  struct session *session = &engine->session;
  struct instant now = engine->clock->now;
  bool has_woken = instant_is_skewed(now, engine->clock_offset_ms) || now.monotonic_ms > engine->due_ms + SLEEP_MS_MIN;
  engine->clock_offset_ms = instant_offset_ms(now);
  if (session_lease_ms(session) == NEVER_MS) {
    session->has_slept = false;
  } else if (has_woken) {
    session->has_slept = true;
    session->woke_at = now;
    engine->silence_ms = SILENCE_MS_MIN;
    servers_close_all_but(&engine->servers, session->link);
    servers_end_pauses(&engine->servers);
  }
}

static void notice_loss(struct engine *engine) {
  if (!holdings_are_lost(&engine->holdings)) {
    engine->lost_since_ms = NEVER_MS;
  } else if (!is_lost(engine)) {
    engine->lost_since_ms = engine->clock->now.monotonic_ms;
    servers_end_pauses(&engine->servers);
  }
}

static int64_t handshake_wait_ms(const struct engine *engine, bool is_urgent) {
  const struct session *session = &engine->session;
  if (is_urgent) return URGENT_HANDSHAKE_WAIT_MS;
  if (is_lost(engine) || session->has_slept) return storm_idle_wait_ms(session);
  int64_t wait_ms = greater(storm_idle_wait_ms(session), storm_ms(session));
  return lesser(wait_ms, storm_wait_limit_ms(session, engine->search_from_ms));
}

/** Only a client that merely holds seats, and can afford to, lets others go first. */
static int64_t latest_search_ms(const struct engine *engine) {
  int64_t now_ms = engine->clock->now.monotonic_ms;
  if (calls_are_pending(&engine->calls) || is_lost(engine) || engine->session.has_slept) return now_ms;
  if (engine->watch.is_started) return now_ms;
  return greater(storm_delay_limit_ms(&engine->session), now_ms);
}

/** The first of these dials is due when the last tries begin, unless the search has only just begun. */
static int64_t redials_since_ms(const struct engine *engine) {
  int64_t since_ms = greater(engine->search_from_ms, storm_last_tries_from_ms(&engine->session) - LOST_REDIAL_MS);
  if (engine->watch.state == LIC_HEALTH_UNAVAILABLE) since_ms = lesser(since_ms, engine->watch.since_ms);
  return lesser(since_ms, engine->lost_since_ms);
}

static struct search search_for(const struct engine *engine, bool is_urgent) {
  return (struct search){
      .is_urgent = is_urgent,
      // Any survivor may win the election. A reconnect storm keeps its stagger (guarantee B4 Gradual reconnects).
      .is_parallel = calls_are_urgent(&engine->calls) && engine->session.return_over_ms == 0,
      .is_patient = !is_urgent || engine->session.link != NULL,
      .handshake_wait_ms = handshake_wait_ms(engine, is_urgent),
      .redials_since_ms = redials_since_ms(engine),
      .is_probing = engine->watch.is_started,
      .current = engine->session.link,
  };
}

/** Dials other servers while the leader is unknown or its answer is overdue. Otherwise one connection is enough. */
static void search(struct engine *engine) {
  struct session *session = &engine->session;
  struct link *link = session->link;
  bool is_leader = link != NULL && link->role != LINK_GIVEN_UP && link_is_in_control(link);
  bool is_served = is_leader && !clock_reached(engine->clock, overdue_at_ms(session));
  if (is_served || !(engine->watch.is_started || session_needs_server(session))) {
    if (is_served || link == NULL) engine->search_from_ms = NEVER_MS;
    servers_close_all_but(&engine->servers, link);
    return;
  }
  if (engine->search_from_ms == NEVER_MS) {
    engine->search_from_ms = engine->clock->now.monotonic_ms + storm_pick_delay_ms(session);
    clock_step_again(engine->clock);
  }
  engine->search_from_ms = lesser(engine->search_from_ms, latest_search_ms(engine));
  if (!clock_reached(engine->clock, engine->search_from_ms)) return;
  struct search how = search_for(engine, calls_are_urgent(&engine->calls) || leader_watch_is_urgent(&engine->watch));
  servers_search(&engine->servers, &how);
}

static void watch_leader(struct engine *engine) {
  if (leader_watch_probe(&engine->watch, &engine->servers)) engine->gave_up_ms = engine->clock->now.monotonic_ms;
  leader_watch_update(&engine->watch, &engine->servers);
}

void engine_step(struct engine *engine) {
  notice_sleep(engine);
  second_dial_review(&engine->servers.second, engine->servers.links, engine->servers.count);
  watch_leader(engine);
  choose_link(engine);
  servers_close_unlisted(&engine->servers, engine->session.link);
  review(engine);
  notice_loss(engine);
  session_send(&engine->session);
  drop_silent_link(engine);
  give_up_silent_link(engine);
  issuer_step(&engine->issuer);
  search(engine);
  for (size_t i = 0; i < engine_link_count(engine); i++) link_check_timeout(engine_link(engine, i));
  engine->due_ms = engine->clock->wake_at_ms;
}

void engine_say_goodbye(struct engine *engine) {
  struct session *session = &engine->session;
  engine->watch.is_started = false;
  for (struct call *call = engine->calls.first; call != NULL; call = call->next) {
    if (call->has_result || !call->has_caller || call_releases(call)) continue;
    fail(&call->error, "CLOSED", "The client is closed.");
    calls_abandon(&engine->calls, call);
  }
  // No server is dialled for a session that holds nothing.
  bool needs_goodbye = session->is_bound || session_needs_server(session);
  for (struct holding *holding = engine->holdings.first; holding != NULL; holding = holding->next) {
    holding_end(holding, "checkedIn", NULL);
    holding->is_live = false;
  }
  struct call *goodbye = needs_goodbye ? call_new(CALL_GOODBYE, 0) : NULL;
  if (goodbye == NULL) return;
  servers_end_pauses(&engine->servers);
  hurry_search(engine);
  calls_add(&engine->calls, goodbye);
}

void engine_stop(struct engine *engine) {
  for (size_t i = 0; i < engine_link_count(engine); i++) {
    struct link *link = engine_link(engine, i);
    link->has_carried_session = false;
    link_close(link);
  }
}
