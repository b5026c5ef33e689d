import type { Logger, LogStore, Runtime, SignatureScheme, TransportFactory } from '@lic/interfaces';
import { createPeerCalls } from '../peers/peer-calls.ts';
import { listenFor, type TestMembers } from '../peers/peer-triad.test.fixture.ts';
import { createTriadPeers, type TriadPeers } from '../peers/triad-peers.ts';
import { DirectoryRecordStore } from './directory-record-store.ts';
import { FormationOverride } from './formation-override.ts';
import { formTriad, type JoinedTriad } from './forming.ts';

/** The options of one server process. */
export interface FormingOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly transport: TransportFactory;
  readonly scheme: SignatureScheme;
  readonly members: TestMembers;
  /** Which member it is. */
  readonly at: number;
  readonly store: LogStore;
  readonly licenseHash?: string;
  readonly isNew?: boolean;
}

/** A process that forms its triad. */
export interface FormingServer {
  readonly peers: TriadPeers;
  /** The outcome. */
  joined: JoinedTriad | undefined;
  failure: unknown;
  /** The reasons for waiting, in order. */
  readonly reasons: string[];
  /** The code of the last reason's cause. */
  cause: string | undefined;
  /** This server's `lic form`. */
  readonly override: FormationOverride;
  abort(): void;
}

/** Starts a server up to the point where its triad has formed. */
export async function startForming(options: FormingOptions): Promise<FormingServer> {
  const { runtime, logger, scheme, members, at, store } = options;
  const transport = options.transport({ runtime, logger });
  const identity = members.identities[at] ?? { publicKey: '', privateKeyPem: '' };
  const { endpoints } = members;
  const contents = await store.open();
  const bootId = Buffer.from(runtime.random(16)).toString('base64url');
  const peers = createTriadPeers({
    runtime,
    logger,
    transports: [transport],
    identity,
    scheme,
    bootId,
    instance: null,
    endpoints,
  });
  const stopping = new AbortController();
  const override = new FormationOverride(runtime);
  const server: FormingServer = {
    peers,
    joined: undefined,
    failure: undefined,
    reasons: [],
    cause: undefined,
    override,
    abort: () => stopping.abort(),
  };
  const form = async (): Promise<JoinedTriad> =>
    formTriad({
      runtime,
      logger,
      recordStore: await DirectoryRecordStore.open(store, contents, runtime),
      network: peers,
      calls: createPeerCalls(peers, { runtime }),
      self: identity.publicKey,
      endpoints,
      licenseHash: options.licenseHash ?? 'hash-1',
      isNew: options.isNew ?? true,
      override,
      signal: stopping.signal,
      onWaiting: (reason, cause) => {
        server.reasons.push(reason);
        server.cause = cause?.code;
      },
    });
  form().then(
    (joined) => {
      server.joined = joined;
    },
    (failure: unknown) => {
      server.failure = failure;
    },
  );
  const address = endpoints.find(({ id }) => id === identity.publicKey)?.addresses[0];
  if (address !== undefined) await listenFor(peers, transport, address);
  peers.start();
  return server;
}
