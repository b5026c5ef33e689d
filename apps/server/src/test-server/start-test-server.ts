import { type Client, type ClientOptions, connectTo, createClient } from '@lic/client';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { ed25519Scheme, signLicense } from '@lic/core';
import { encodeBase64url, featureNames, licenseLimits } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { SerialQueue } from '@lic/runtime/internal/async';
import { tcp } from '@lic/transport-tcp';
import { MemoryServer, serverName } from './memory-server.ts';
import type { TestClientOptions, TestFeature, TestServer, TestServerOptions } from './test-server.ts';
import { unfakedRuntime as runtime } from './unfaked-runtime.ts';

/**
 * Starts a license server in this process, and resolves once it grants seats.
 *
 * The server gets a newly signed license with the given features.
 *
 * @throws `INVALID_ARGUMENT` for an invalid option, or `LICENSE_INVALID` if a feature has invalid terms.
 * @example
 * ```js
 * import assert from 'node:assert/strict';
 * import { startTestServer } from '@lic/server/testing';
 *
 * const server = await startTestServer({ features: [{ name: 'compare', count: 2 }] });
 * try {
 *   await server.occupy('compare');
 *   await assert.rejects(server.client().checkout('compare'), { code: 'NO_SEATS' });
 * } finally {
 *   await server.stop();
 * }
 * ```
 */
export async function startTestServer(options: TestServerOptions): Promise<TestServer> {
  const unknown = Object.keys(Array.isArray(options) ? {} : (options ?? {})).find((name) => name !== 'features');
  if (unknown !== undefined) throw invalid(unknown, `startTestServer has no option "${unknown}", only "features".`);
  const [vendor, identity] = await Promise.all([ed25519Scheme.generate(), ed25519Scheme.generate()]);
  const sign = (features: readonly TestFeature[]) => signFeatures(features, vendor.privateKeyPem, identity.publicKey);
  let license = await sign(options?.features);
  const vendorKey = vendor.publicKey;
  const adminToken = encodeBase64url(runtime.random(32));
  const credentials = { identity, vendorKey, adminToken, readLicense: () => Promise.resolve(license) };
  const server = new MemoryServer(credentials, await makeCertificate(['localhost', '127.0.0.1'], runtime.now()));
  await server.start();

  const [address = ''] = server.addresses('tcp');
  const access = { transports: [tcp()], vendorKey, runtime };
  const clientOptions: ClientOptions = { ...access, servers: [address], identity: { user: 'tester', host: 'test' } };
  const clients: Client[] = [];
  const denied = new Set<string>();
  const pendingChanges = new SerialQueue();
  let stopped: Promise<void> | undefined;

  /** Applies changes one after another, even if the test does not await them. */
  const inOrder = <Result>(change: () => Promise<Result>): Promise<Result> => {
    if (stopped !== undefined) return Promise.reject(new LicError('CLOSED', 'The test server was stopped.'));
    return pendingChanges.run(change);
  };
  const features = () => server.ledger().license()?.features ?? [];
  const grants = () => [...server.ledger().grants()];
  const client = (changes: TestClientOptions = {}): Client => {
    const made = createClient({ ...clientOptions, ...changes });
    clients.push(made);
    return made;
  };
  const admin = async (request: AdminRequest): Promise<void> => {
    // Throws a clearer error than a refused connection.
    server.ledger();
    const connection = await connectTo(address, access);
    await connection.admin(request, adminToken).finally(() => connection.close());
  };
  const reload = async (next: readonly TestFeature[]): Promise<void> => {
    const text = await sign(next);
    await admin({ verb: 'reload', license: text });
    license = text;
  };
  const setDenied = (feature: string, isDenied: boolean): Promise<void> => {
    const licensed = featureNames(features());
    checkFeature(feature, licensed);
    if (isDenied) denied.add(feature);
    else denied.delete(feature);
    return admin({ verb: 'policyApply', text: policyExcluding([...denied].filter((name) => licensed.has(name))) });
  };
  const stop = (): Promise<void> => {
    stopped ??= inOrder(async () => {
      await Promise.all(clients.map((one) => one.close()));
      await server.kill();
    });
    return stopped;
  };

  return {
    servers: clientOptions.servers,
    webServers: server.addresses('ws'),
    tlsServers: server.addresses('tls'),
    wssServers: server.addresses('wss'),
    vendorKey,
    adminToken,
    clientOptions,
    client,
    grants,
    occupy: (feature) =>
      inOrder(() => {
        checkFeature(feature, featureNames(features()));
        const colleague = client({ identity: { user: 'colleague', host: 'elsewhere' } });
        // Every maintenance period covers a release of this date.
        return colleague.checkout(feature, { count: licenseLimits.countMax, countMin: 1, releasedAt: '1970-01-01' });
      }),
    deny: (feature) => inOrder(() => setDenied(feature, true)),
    allow: (feature) => inOrder(() => setDenied(feature, false)),
    expire: (feature) =>
      inOrder(() => {
        checkFeature(feature, new Set(features().map(({ name }) => name)));
        const period = { startsAt: undefined, expiresAt: new Date(runtime.now() - 1).toISOString() };
        return reload(features().map((one) => (one.name === feature ? { ...one, ...period } : one)));
      }),
    revoke: (feature, reason = 'revoked by the test') =>
      inOrder(async () => {
        checkFeature(feature, featureNames(features()));
        const held = grants().filter((grant) => grant.feature === feature && grant.state === 'active');
        if (held.length > 0) await admin({ verb: 'revoke', grants: held.map(({ id }) => id), reason });
      }),
    reload: (next) => inOrder(() => reload(next)),
    kill: () => inOrder(() => server.kill()),
    restart: () => inOrder(() => server.kill().then(() => server.start())),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function signFeatures(features: readonly TestFeature[], privateKeyPem: string, serverKey: string): Promise<string> {
  if (!Array.isArray(features) || features.some((feature) => typeof feature !== 'object'))
    throw invalid('features', `"features" must be a list such as [{ name: 'compare', count: 2 }].`);
  return signLicense({
    id: 'test',
    issuedAt: new Date(runtime.now()).toISOString(),
    privateKeyPem,
    terms: {
      vendor: 'test',
      licensee: 'Test',
      // The ports are not known yet. The server's options replace this address.
      servers: [{ rank: 1, name: serverName, address: 'tcp://127.0.0.1:1', key: serverKey }],
      features: features.map((feature: TestFeature) => ({ version: '1.0', count: 1, ...feature })),
    },
  });
}

function policyExcluding(features: readonly string[]): string {
  const rules = features.map((name) => [name, { exclude: [{ user: '*' }] }] as const);
  return JSON.stringify({ policy: 1, features: Object.fromEntries(rules) });
}

function checkFeature(feature: string, licensed: ReadonlySet<string>): void {
  if (licensed.has(feature)) return;
  throw invalid(
    'feature',
    `The test server has no feature named "${feature}". Available features: ${[...licensed].join(', ')}.`,
  );
}

function invalid(argument: string, message: string): LicError {
  return new LicError('INVALID_ARGUMENT', message, { details: { argument } });
}
