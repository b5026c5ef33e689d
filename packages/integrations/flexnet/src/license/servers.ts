import type { LicenseServer } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import { readHostIds } from './host-ids.ts';
import { Notes } from './notes.ts';
import { type FlexnetRecord, readRecords } from './records.ts';
import type { Word } from './words.ts';

/** The default port of a server. */
const defaultPort = 7411;

/** Converts SERVER lines to servers. Their keys are unknown, so the terms say what to fill in. */
export function readServers(records: readonly FlexnetRecord[], notes: Notes): LicenseServer[] {
  const servers: LicenseServer[] = [];
  const hosts = new Set<string>();
  const machines = new Map<string, number>();
  for (const { line, words } of records) {
    const [first, hostId, ...others] = words;
    const host = first?.value.toLowerCase() ?? '';
    const machine = machineOf(hostId);
    const sameMachine = machines.get(machine);
    const problem =
      host === ''
        ? 'it names no host'
        : hosts.has(host)
          ? 'an earlier line specifies the same host'
          : sameMachine !== undefined
            ? `it has the same host id as ${notes.nameOf(sameMachine)}`
            : servers.length === licenseLimits.serversMax
              ? `there are more than ${licenseLimits.serversMax} servers`
              : undefined;
    if (first === undefined || problem !== undefined) {
      notes.add(line, 'SERVER', `This line was omitted: ${problem}.`);
      continue;
    }
    hosts.add(host);
    if (machine !== '') machines.set(machine, line);
    const server = serverAt(first.value, readPort(others, notes), servers);
    servers.push(server);
    if (!server.address.includes(first.value) || /^(?:this_host|any)$/.test(host)) {
      const why = `${first.value} is not an address that clients can reach. Use the host name in the server's address.`;
      notes.add(line, 'SERVER', why);
    }
    const id =
      hostId === undefined || machine === '' ? '' : ` ${textOf(hostId)} is no longer used to identify the server.`;
    const missing = `Fill in this server's key. To get the key and the hostId, run "lic identity" on ${server.name}.`;
    notes.add(line, 'SERVER', `${missing}${id}`);
  }
  if (servers.length > 0) return servers;
  const none = 'The file does not specify a server, but the seats need one. Fill in its address and the key that';
  notes.add(1, 'SERVER', `${none} "lic identity" prints there.`);
  return [serverAt('localhost', defaultPort, [])];
}

/** The servers that the SERVER lines of a FlexNet license file name, as `port@host`. */
export function serversOfLicense(text: string): readonly string[] {
  const notes = new Notes();
  return [...readRecords(text, notes)].flatMap(({ keyword, words: [host, , ...others] }) => {
    if (keyword !== 'SERVER' || host === undefined) return [];
    const name = host.value.toLowerCase() === 'this_host' ? 'localhost' : host.value;
    return [`${readPort(others, notes)}@${name.includes(':') ? `[${name}]` : name}`];
  });
}

/** The host id in lower case; empty if it does not identify a machine. */
function machineOf(hostId: Word | undefined): string {
  const id = hostId === undefined ? '' : textOf(hostId).toLowerCase();
  return /^(?:this_host|0+|\d{1,5})?$/.test(id) || readHostIds(id)?.kind === 'anywhere' ? '' : id;
}

/** Reads the words after host and host id: a port, then keywords, which are noted. */
function readPort(words: readonly Word[], notes: Notes): number {
  let port: number | undefined;
  for (const { line, key, value } of words) {
    const written = Number(/^(?:TCP:)?(\d{1,5})$/i.exec(value)?.[1]);
    if (port === undefined && (key ?? 'PORT') === 'PORT' && written > 0 && written <= 65_535) port = written;
    else {
      const word = key ?? value;
      notes.add(
        line,
        word,
        serverWords[word.toUpperCase()] ?? 'This keyword is unknown in a SERVER line and was omitted.',
      );
    }
  }
  return port ?? defaultPort;
}

const serverWords: Readonly<Record<string, string>> = {
  PRIMARY_IS_MASTER:
    'This keyword is not needed: by default, lic returns leadership to the highest-ranked server ("failback: auto" in the server configuration).',
  HEARTBEAT_INTERVAL:
    'In lic, the "profile" setting in the server configuration determines how quickly a failed server is detected.',
};

function serverAt(host: string, port: number, before: readonly LicenseServer[]): LicenseServer {
  const rank = before.length + 1;
  const isIpv6 = /^[0-9a-f]*:[0-9a-f:.]+$/i.test(host);
  const plain = host.replaceAll(/[^A-Za-z0-9._-]+/g, '-').replaceAll(/^[^A-Za-z0-9]+|-+$/g, '') || `server-${rank}`;
  const short = plain.slice(0, licenseLimits.nameCharsMax - 2);
  const name = before.some((other) => other.name === short) ? `${short}-${rank}` : short;
  return {
    rank,
    name,
    address: `tls://${isIpv6 ? `[${host}]` : plain.slice(0, 200)}:${port}`,
    key: `FILL IN: the key that "lic identity" prints on ${name}`,
  };
}

function textOf({ key, value }: Word): string {
  return key === undefined ? value : `${key}=${value}`;
}
