import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { hasHostAndPort, hasTransport, hostIn, isPlugInAddress, portIn } from '@lic/common/src/config/address.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { listenAddress, localAddress } from '@lic/common/src/config/server-addresses.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { acceptsConnections } from '@lic/common/src/remote/probe.ts';
import { connect } from '@lic/common/src/remote/requests.ts';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import { plugIns } from '@lic/common/src/system/plug-ins.ts';
import type { License } from '@lic/core';
import { errorCode, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { isLoopback, schemeOf } from '@lic/runtime/internal/addresses';
import { missedFamilies } from './address-families.ts';
import { type Finding, failed, passed, warning } from './finding.ts';

const resolverFailed = "the DNS resolver failed. Check this machine's name servers.";

const bindFailures: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use. Stop the program that is using it, or choose another port.',
  EADDRNOTAVAIL: 'this machine has no such address. Use 0.0.0.0 for all of its addresses.',
  EACCES: 'this user has no permission to bind the port. Choose port 1024 or higher.',
  ENOTFOUND: 'the name does not resolve.',
  EAI_AGAIN: resolverFailed,
};

/**
 * Binds all addresses simultaneously, then releases them. A port that is held by the server with the identity `key` is
 * not an error.
 */
export async function checkListening(addresses: readonly string[], key?: string): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const sockets = addresses
    .filter((address) => !isPlugInAddress(address))
    .map((address) => ({ address, socket: createServer((client) => client.destroy()) }));
  for (const { address, socket } of sockets) {
    try {
      await once(socket.listen(portIn(address), hostIn(address)), 'listening');
      findings.push(passed('listen', `${address} is free`));
    } catch (error) {
      const code = errorCode(error);
      findings.push(
        code === 'EADDRINUSE' && key !== undefined && (await answersAt(address, key))
          ? passed('listen', `${address} is in use by this server, which is running`)
          : failed('listen', error, `${address}: ${bindFailures[code] ?? "it can't be bound."}`),
      );
    }
  }
  for (const address of addresses.filter(isPlugInAddress)) findings.push(await checkPlugInListening(address, key));
  await Promise.all(sockets.map(({ socket }) => once(socket.close(), 'close')));
  return findings;
}

/** Only the plug-in knows what its address means, so it listens there for a moment. */
async function checkPlugInListening(address: string, key: string | undefined): Promise<Finding> {
  const transport = plugIns()
    .transports.map((create) => create({ runtime, logger: silentLogger }))
    .find(({ schemes }) => schemes.includes(schemeOf(address) ?? ''));
  try {
    const listener = await transport?.listen(address, { onConnection: (connection) => connection.close() });
    await listener?.close();
    return passed('listen', `${address} is free`);
  } catch (error) {
    const isOwn = key !== undefined && (await answersAt(address, key));
    return isOwn ? passed('listen', `${address} is in use by this server, which is running`) : failed('listen', error);
  }
}

/**
 * Whether a program other than the server with the identity `key` has this address. On this machine the address is
 * bound for a moment; on another machine it is connected to.
 */
export async function isTaken(address: string, key: string): Promise<boolean> {
  const [port, host] = [portIn(address), hostIn(address)];
  const listener = createServer((client) => client.destroy());
  const isInUse = await once(listener.listen(port, host), 'listening').then(
    () => once(listener.close(), 'close').then(() => false),
    (error: unknown) => errorCode(error) === 'EADDRINUSE' || acceptsConnections(port, host),
  );
  return isInUse && !(await answersAt(address, key));
}

/** Also tries without TLS, since the configuration may be about to switch to it. */
async function answersAt(bound: string, key: string): Promise<boolean> {
  const local = localAddress(bound);
  const access = { insecure: true, transports: transportsWith() } as const;
  for (const address of new Set([local, local.replace(/^tls:/, 'tcp:').replace(/^wss:/, 'ws:')])) {
    const server = { address, name: '', rank: undefined, token: undefined };
    const connection = await connect(server, access).catch(() => undefined);
    connection?.close();
    if (connection !== undefined) return connection.welcome.server.key === key;
  }
  return false;
}

/** Resolves a host name, like `dns.lookup`. */
export type Resolve = (host: string) => Promise<{ readonly address: string }>;

/**
 * Checks that the host names of all servers resolve, and that the server with the identity `key` listens on its
 * advertised addresses.
 */
export async function checkServers(
  config: Pick<ServerConfig, 'servers' | 'listen'>,
  license: Pick<License, 'servers'>,
  { key, resolve = lookup }: { readonly key: string | undefined; readonly resolve?: Resolve },
): Promise<readonly Finding[]> {
  const servers = configuredServers(config, license);
  const resolving = servers.flatMap(({ name, addresses }) =>
    [...new Set(addresses.filter(hasHostAndPort).map(hostIn))].map((host) =>
      resolve(host).then(
        ({ address }) => passed('servers', `${name} is at ${host}${address === host ? '' : ` (${address})`}`),
        (error: unknown) =>
          failed(
            'servers',
            error,
            `${host}, the host of ${name}, does not resolve${errorCode(error) === 'EAI_AGAIN' ? `: ${resolverFailed}` : '.'}`,
          ),
      ),
    ),
  );
  const unknown = (config.servers ?? []).filter(({ name }) => !servers.some((server) => server.name === name));
  const unserved = servers.flatMap(({ addresses }) => addresses).filter((address) => !hasTransport(address));
  const own = servers.find((server) => server.key === key)?.addresses ?? [];
  const unbound = own.filter((advertised) => !config.listen.some((bound) => accepts(bound, advertised)));
  return [
    ...(await Promise.all(resolving)),
    ...unknown.map(({ name }) =>
      warning('servers', `The license does not list a server named ${name}, so this entry is ignored.`),
    ),
    ...unserved.map((address) =>
      warning(
        'servers',
        `This build of lic does not support the protocol of ${address}. Use the vendor's build, or override the address with the \`servers\` setting.`,
      ),
    ),
    ...unbound.map((address) =>
      warning(
        'listen',
        `This server advertises ${address} to clients, but does not listen on that address. Make sure that connections to that address are forwarded to this server.`,
      ),
    ),
    ...(await Promise.all(own.filter(hasHostAndPort).map((address) => checkFamilies(address, config.listen)))).flat(),
  ];
}

async function checkFamilies(advertised: string, listen: readonly string[]): Promise<readonly Finding[]> {
  const bound = listen.filter((address) => accepts(address, advertised));
  const missed = bound.length === 0 ? [] : await missedFamilies(hostIn(advertised), bound.map(hostIn));
  const advice = `For both IPv4 and IPv6, listen on "${listenAddress(bound[0] ?? '', '::')}".`;
  return missed.map((family) =>
    warning(
      'listen',
      `${advertised} has an IPv${family} address, but this server does not listen on IPv${family}. ${advice}`,
    ),
  );
}

function accepts(bound: string, advertised: string): boolean {
  if (!hasHostAndPort(advertised)) return bound === advertised;
  const protocolOf = (address: string) => schemeOf(address.replace(/^tls:/i, 'tcp:').replace(/^wss:/i, 'ws:'));
  const isReached = !isLoopback(hostIn(bound)) || isLoopback(hostIn(advertised));
  return isReached && portIn(bound) === portIn(advertised) && protocolOf(bound) === protocolOf(advertised);
}
