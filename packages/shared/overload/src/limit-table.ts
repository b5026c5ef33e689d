import type { Concurrency } from './concurrency-limiter.ts';
import type { Rate } from './token-bucket.ts';

/** One row of the table. The name of a limit carries its unit. A `Share` is a fraction of the time or of a total. */
export type Limit = readonly [value: number | Rate | Concurrency, what: string, beyond: string];

const KiB = 1024;
const MiB = 1024 * KiB;

const waits = 'the excess waits';
const closed = 'the connection is closed';
const busy = '`BUSY`';
const tuning = '–';

/**
 * All limits of a server's overload protection, layer by layer. The code reads their values through `limits`, and
 * docs/reference/limits.md and the README are generated from this table (`LIC_GENERATE=1`).
 */
export const limitTable = {
  connections: {
    reservedMax: [
      1_000,
      'connections per port that are reserved for addresses other than the busiest one',
      "that address's new connections are reset",
    ],
    reservedShareMax: [0.2, "the reserve, as a fraction of the port's `connectionsMax`", tuning],
    cutOffPerSecond: [
      25,
      'connections from one address that are dropped for invalid input',
      'its new connections wait',
    ],
    proxyHeaderBytesMax: [4 * KiB, 'the PROXY header of a trusted proxy', closed],
    helloMsMax: [5_000, 'the time until the first frame, except during a reconnect storm', closed],
    badMessagesMax: [16, 'consecutive invalid or unexpected messages', closed],
  },
  handshakes: {
    perIterationMax: [2, 'TLS handshakes that begin in one event-loop iteration', waits],
    inFlightMax: [32, 'concurrent handshakes with clients', waits],
    peersInFlightMax: [8, 'concurrent handshakes with other servers', waits],
    countedMsMax: [250, 'how long a handshake counts as in flight', 'the next one begins'],
    freshMsMax: [
      3_000,
      'the age of a waiting connection',
      'the connection is served last, since its client may time out soon',
    ],
    givingUpMsMax: [
      6_000,
      'the connection age up to which a client may still time out',
      'old and new connections are served alternately',
    ],
    helloBytesMax: [16 * KiB, 'data sent before the handshake', closed],
  },
  reads: {
    sliceMsMax: [10, 'reading from clients in one event-loop iteration', 'all client sockets pause'],
    socketsPerMs: [
      500,
      'the number of sockets per 1 ms added to `sliceMsMax`, since pausing sockets takes time',
      tuning,
    ],
    readsPerCheck: [8, 'reads between two checks of the clock', tuning],
    bytesPerCheck: [8 * KiB, 'bytes between two checks of the clock', tuning],
    resumedMin: [8, 'sockets that resume in the first iteration after a pause; the number then doubles', waits],
    resumedMax: [1_024, 'sockets that resume in one iteration', waits],
    creditBytesMax: [
      4 * KiB,
      "a socket's credit: bytes that are parsed immediately",
      'further bytes are parsed at low priority',
    ],
    creditPerByte: [2, 'credit earned per byte of a complete message, to allow for framing', tuning],
    readBytesMin: [64, 'the minimum credit charged for a read', tuning],
    parseBytesMin: [2 * KiB, 'the minimum chunk size for parsing', tuning],
    parseMsMax: [0.25, 'the time slice of a socket without credit', 'the next socket is parsed'],
  },
  messages: {
    sliceMsMax: [3, 'handling of client messages in one event-loop iteration', waits],
    longSliceMsMax: [10, 'the same for clients with a session, and once `storm.longSliceQueueMin` is reached', waits],
    inFlightMax: [1_024, 'requests in flight across all clients', waits],
    assignmentsInFlightMax: [1_024, 'freed seats that are being assigned to queued checkouts', waits],
    withoutSessionInFlightMax: [4, 'requests in flight of a connection without a session', waits],
  },
  rates: {
    withoutSession: [{ perSecond: 1, burst: 3 }, 'messages of a connection without a session', '`address` applies'],
    withSession: [
      { perSecond: 10, burst: 10 },
      'heartbeats, queries and rejected requests of a connection with a session; on a standby, unanswered messages beyond `relays.unansweredMax`',
      '`address` applies',
    ],
    denialWeight: [
      0.25,
      "a denial's weight in separate buckets sized like `withSession` and `address`",
      'its response is delayed',
    ],
    queueHeartbeatsMax: [
      1_024,
      'accumulated exemptions from `withSession`: a client sends one heartbeat per queued checkout',
      'its heartbeats count',
    ],
    address: [
      { perSecond: 100, burst: 20 },
      'further messages from one address; separately, its connections to the leader that close without a session, except during a reconnect storm',
      'its next message or hello waits',
    ],
    delayMsMax: [1_000, 'the maximum delay, so that a client sharing its address with a flood is still served', tuning],
    addressesMax: [10_000, 'addresses tracked by each rate limiter', 'the oldest is evicted'],
  },
  denials: {
    delayMsMax: [750, 'the delay of a denial, since clients reconnect after 1 s without a response', 'it is sent'],
    catchUpMs: [
      4_000,
      "how long a connection's denials may be delayed continuously, so that its client does not consider the server unresponsive",
      'all are sent',
    ],
    delayedMax: [
      512,
      "delayed denials per connection, matching a client library's limit on requests in flight",
      'its requests wait, and only the rate limits end a delay',
    ],
    allCharsMax: [32 * MiB, 'delayed denials of all connections', 'those of the longest-waiting connection are sent'],
  },
  memory: {
    unfinishedBytesMax: [
      256 * MiB,
      'incomplete frames of one port',
      'the connection that has been buffering longest is closed',
    ],
    unparsedBytesMax: [64 * MiB, 'unparsed bytes per port', 'the connection that has been buffering longest is closed'],
    inboxCharsMax: [
      64 * KiB,
      'waiting messages of a connection with a session',
      'the connection is not read (backpressure)',
    ],
    smallInboxCharsMax: [2 * KiB, 'waiting messages of a connection without a session', 'the connection is not read'],
    allInboxCharsMax: [
      32 * MiB,
      'the total of all inboxes larger than `smallInboxCharsMax`',
      'the connection that has been buffering longest is closed',
    ],
    messageOverheadChars: [32, 'the overhead counted per waiting message', tuning],
  },
  quotas: {
    sessionsPerAddress: [25_000, 'sessions per address', 'new sessions are rejected'],
    waitingPerAddress: [
      45_000,
      "entries per address in a feature's queue of 50 000",
      'a checkout is granted or denied immediately',
    ],
    limitWaitersPerAddress: [
      50_000,
      'checkouts of a feature per address that wait for a `max` rule, of 100 000',
      'a checkout is granted or denied immediately',
    ],
    requestsPerConnection: [64, 'requests in flight of a connection with a session', waits],
    unreadChars: [128 * MiB, 'unread responses and HTTP bodies', 'the connection with the most unread data is closed'],
  },
  lowPriority: {
    totalShare: [0.5, 'all kinds of low-priority work together', 'the shares below shrink in proportion'],
    httpShare: [0.2, 'HTTP requests and responses', waits],
    reportShare: [0.2, 'making status reports; separately, sending them', waits],
    tokenShare: [0.2, 'checking unknown HTTP tokens', waits],
    timeoutShare: [0.2, 'closing overdue HTTP connections of one port', waits],
    usageShare: [0.2, 'usage summaries and lists of administrative actions', waits],
    searchShare: [0.1, 'searches of grants, queues and denials', waits],
    historyShare: [0.1, 'usage histories', waits],
    parsingShare: [0.03, 'parsing for the sockets of one port that have no credit', waits],
    burstMs: [20, 'the accumulated pause of one kind of work', 'the work pauses'],
    pauseMsMax: [
      250,
      'the length of one pause, since the measured time of a task may include waiting for a disk or a process',
      'the work continues',
    ],
    sliceMsMax: [5, 'one time slice of long work, such as a reload preview or metrics', 'other work runs'],
    searchSliceMsMax: [0.5, 'one time slice of a search, which anyone may start', 'other work runs'],
  },
  queries: {
    searches: [{ allMax: 256, perKeyMax: 64, busyPerKeyMax: 4 }, 'pending searches; separately, histories', busy],
    usage: [{ allMax: 32, perKeyMax: 8, busyPerKeyMax: 2 }, 'pending usage summaries and lists of actions', busy],
  },
  http: {
    essential: [
      { allMax: 4_096, perKeyMax: 512, busyPerKeyMax: 16 },
      'open `renew`, `checkin`, `goodbye`, `return`, `/health` and `/ready`, so that other requests cannot starve them',
      busy,
    ],
    queued: [
      { allMax: 4_096, perKeyMax: 2_048, busyPerKeyMax: 64 },
      'checkouts waiting in a queue',
      '`QUEUED` immediately; the checkout keeps its position',
    ],
    open: [{ allMax: 4_096, perKeyMax: 512, busyPerKeyMax: 16 }, 'all other open requests, and event streams', busy],
    pipelinedMax: [4, 'unanswered requests per connection', closed],
    headersMax: [100, 'headers per request', 'further ones are ignored; from a trusted proxy, status 431'],
    requestMsMax: [60_000, 'the time to send a request with its body', 'status 408'],
    unaskedBytesMax: [16 * KiB, "a request's body before its route reads it", 'the connection is not read'],
    skippedBytesMax: [4 * MiB, 'the body of a request', 'the connection is closed after the response'],
    pieceBytes: [64 * KiB, 'data sent to all HTTP clients in one event-loop iteration', waits],
    pieceMsMax: [30_000, 'the time for a client to read one chunk', closed],
  },
  failedAttempts: {
    freeMax: [10, 'invalid administrator secrets from one address', '`answers` applies'],
    answers: [{ perSecond: 1, burst: 10 }, 'delayed responses to further failed attempts from that address', busy],
    delayedMax: [128, 'delayed responses for all addresses, counted in `messages.inFlightMax`', busy],
    forgottenMs: [600_000, 'the time since the last failure of an address', 'its count is reset'],
  },
  roleRefusals: {
    windowMs: [
      3_600_000,
      "the period in which a server records each verb that an administrator's role does not allow once",
      'the verb is recorded again',
    ],
    verbsMax: [10, 'different verbs that are recorded for one administrator in that period', 'they are only refused'],
  },
  signIns: {
    address: [{ perSecond: 2, burst: 60 }, 'requests from one address to start or finish a sign-in', busy],
    pending: [
      { allMax: 64, perKeyMax: 16, busyPerKeyMax: 2 },
      'sign-in requests waiting for the identity provider',
      busy,
    ],
  },
  borrows: {
    unknownPerAddressMax: [
      5_000,
      'requests from one address to return unknown borrowed seats, within the longest reclaim timeout; the ledger stores each one',
      busy,
    ],
  },
  relays: {
    clientsMax: [10_000, 'clients relayed by one standby', busy],
    unansweredMax: [
      1_100,
      'unanswered requests and heartbeats of a relayed client with a session',
      '`rates.withSession` applies',
    ],
    requestsBytesMax: [1 * MiB, "one client's requests queued for the link between servers", busy],
    answersBytesMax: [32 * MiB, 'responses to one client queued for that link', 'its relay is closed'],
  },
  election: {
    parkedMsMax: [
      750,
      'how long after its election a server parks requests, since clients reconnect after 1 s without a response',
      '`NOT_IN_CONTROL` or `NOT_READY`, until it serves',
    ],
  },
  storm: {
    clientsMin: [
      64,
      'clients that resume within `withinMs` after a failover, or that wait for a handshake on a standby',
      'the server is overloaded; a standby serves only handshakes older than `handshakes.givingUpMsMax`',
    ],
    withinMs: [4_000, 'the time window in which resuming clients are counted', tuning],
    waitMsMin: [100, 'the longest wait of a client for its handshake, read or message', 'the server is overloaded'],
    longSliceQueueMin: [128, 'connections with waiting messages', 'longer slices put more commands into each commit'],
    disconnectedSessionsMin: [
      1_000,
      'sessions without a connection',
      'a storm is expected: accepting connections has priority',
    ],
    acceptingMsMax: [20, 'how long accepting has priority over messages', 'messages get a time slice'],
    graceMsMax: [
      60_000,
      "how long an overloaded server pauses reclaim timeouts, and waits for a queue's first client",
      'timeouts and queues resume',
    ],
    graceRefillShare: [0.1, 'the rate at which that budget refills for timeouts, relative to real time', tuning],
    reconnectMs: [2, 'the estimated server time per reconnecting client', tuning],
    tlsReconnectMs: [8, 'the same with TLS', tuning],
    spreadMsMin: [
      500,
      'the estimated time for all clients to reconnect',
      'clients that only hold seats spread their reconnects',
    ],
    spreadFactor: [
      3,
      'the period over which clients spread their reconnects, as a multiple of the estimated time',
      tuning,
    ],
    announcedMsMin: [
      5_000,
      'the estimated time for all clients to reconnect',
      'clients are notified, and wait longer for a busy server',
    ],
    reconnectsPerLease: [
      4,
      'the minimum lease, as a multiple of the estimated time for connected clients to reconnect',
      'all leases are extended',
    ],
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Limit>>>>;
