import type { ConsensusTiming } from '@lic/interfaces';
import { causeSchema, noticeSchema, serverStateSchema } from '@lic/protocol/internal';
import * as z from 'zod';

/** How long a background task waits for a peer's answer, ms. It asks again later. */
export const factsTimeoutMs = ({ roundMs }: ConsensusTiming): number => Math.max(400, 4 * roundMs);

/** A failed connection, as in `LinkFailure`. A newer server may have other reasons. */
export const reportedFailureSchema = z.object({ reason: z.string(), address: z.string(), detail: z.string() });

export type ReportedFailure = z.infer<typeof reportedFailureSchema>;

const pathFactsSchema = z.object({
  peer: z.string(),
  /** The peer's addresses that once answered, and now fail again and again although its link works. */
  failures: z.array(reportedFailureSchema),
  losesLargeMessages: z.boolean(),
  /** 0 until the round trip is known. */
  roundTripMs: z.number(),
});

/** What a server's repeated new connections have shown about its path to one peer. */
export type PathFacts = z.infer<typeof pathFactsSchema>;

/** The facts that a server reports to the others. A newer server may add fields. */
export const serverFactsSchema = z.object({
  state: serverStateSchema,
  pid: z.int().nullable(),
  version: z.string().nullable(),
  lastApplied: z.int(),
  stateHash: z.string(),
  /** The server's state hashes at earlier log indexes, oldest first. */
  hashNotes: z.array(z.object({ index: z.int(), hash: z.string() })).readonly(),
  clockAlarm: z.boolean(),
  trouble: z.string().nullable(),
  troubleCause: causeSchema.optional(),
  /** The server's notices as sentences, which the schema of 1.1.0 requires. Nothing reads them. */
  notices: z.array(z.string()).readonly(),
  noticeDetails: z.array(noticeSchema).readonly(),
  /** The hash of the license that the server has applied last. */
  licenseHash: z.string().nullable(),
  hostId: z.string().optional(),
  clients: z.int(),
  diskFreeBytes: z.number().optional(),
  /** The ledger version of the entries that the server has applied; 0 if it has applied none. */
  ledgerVersion: z.int(),
  /** The highest ledger version that the server accepts. While a server omits it, the version is not raised. */
  ledgerVersionMax: z.int().optional(),
  /** Present if the server has `holdUpgrade`, with the `ledgerVersionMax` that it would announce otherwise. */
  upgradeHold: z.object({ supportedVersion: z.int() }).optional(),
  /** The replicated settings that the server's configuration sets. Absent if it sets none. */
  wantedSettings: z
    .object({
      leaseMs: z.number(),
      drift: z.number(),
      marginMs: z.number(),
      borrowMarginMs: z.number(),
      allowShortLeases: z.boolean(),
    })
    .partial()
    .optional(),
  /** The connections without TLS at addresses that offer TLS. Servers are listed by key. */
  plain: z.object({ clients: z.int(), servers: z.array(z.string()).readonly() }).optional(),
  /**
   * How this server's log differs from its peers' logs. It is present only if peers have committed entries that this
   * server can't get (guarantee M3 Lost disks).
   */
  history: z
    .object({
      lastIndex: z.int(),
      /** The license time of the last entry, ms. */
      lastChangeMs: z.number(),
      /** The peers with other entries after `sharedIndex`, by key. */
      others: z.array(z.object({ id: z.string(), sharedIndex: z.int() })),
      /** The keys of the peers that have further entries, and are not elected. */
      newer: z.array(z.string()),
    })
    .optional(),
  /** The peers to which the server has no link that works, by key, each with the last failure. */
  unlinked: z.array(z.object({ peer: z.string(), failure: reportedFailureSchema.optional() })),
  /** The keys of the peers whose links are up and have not gone silent. */
  heard: z.array(z.string()).readonly(),
  paths: z.array(pathFactsSchema),
  /** The mean duration of the last writes to the disk of the log, ms. */
  writeMs: z.number().optional(),
  /** Present if the process pauses again and again: the usual length of a pause, and the pauses' share of the time. */
  pauses: z.object({ lengthMs: z.number(), share: z.number() }).optional(),
  /** The longest pause of the process in the last minutes, ms. */
  longestPauseMs: z.number(),
  /** For how long the server has been running, ms. */
  uptimeMs: z.number(),
  /** False while the server waits for its rollback check. */
  isConfirmed: z.boolean().optional(),
  /** Whether an invalid certificate would keep the server out of the triad after a restart. */
  isLockedOut: z.boolean().optional(),
  /** The addresses that the server binds. */
  listen: z.array(z.string()).readonly(),
  /** The web pages that clients run in. */
  origins: z.array(z.object({ origin: z.string(), connections: z.int() })).optional(),
});

export type ServerFacts = z.infer<typeof serverFactsSchema>;
