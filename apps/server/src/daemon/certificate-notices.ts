import type { X509Certificate } from 'node:crypto';
import { type Notice, notice } from '@lic/protocol';
import type { CertificateFiles } from './certificate-files.ts';

/** How long before a certificate expires the administrator is warned. */
const expiryNoticeMs = 30 * 86_400_000;

/** A certificate that is not valid now, or expires soon. */
export interface CertificateProblem {
  /** The configuration key of its file. */
  readonly key: string;
  readonly notice: Notice;
  /** New connections among the servers, or to etcd, fail because of it. */
  readonly locksOut: boolean;
}

const startMs = ({ validFrom }: X509Certificate): number => Date.parse(validFrom);
const endMs = ({ validTo }: X509Certificate): number => Date.parse(validTo);
const isValid = (one: X509Certificate, nowMs: number): boolean => startMs(one) <= nowMs && nowMs < endMs(one);
const isDue = (one: X509Certificate, nowMs: number): boolean =>
  !isValid(one, nowMs) || endMs(one) - nowMs <= expiryNoticeMs;
const dayOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 10)} UTC`;

/**
 * Checks the dates of a server's certificates. Any CA may be the one that the other side's certificate needs, so each
 * is reported. A notice is critical only where connections certainly fail.
 */
export function certificateProblems(all: readonly CertificateFiles[], nowMs: number): readonly CertificateProblem[] {
  return all.flatMap((files) => [...problemsIn(files, 'cert', nowMs), ...problemsIn(files, 'ca', nowMs)]);
}

/** The dates of the certificates that clients need of a chain. */
interface ChainDates {
  /** When the first of them expires. */
  readonly expiresAtMs: number;
  /** Those that are not valid now, or expire soon. */
  readonly due: readonly { readonly text: string; readonly isValid: boolean }[];
}

/** Checks the dates of the chain that a service sends. */
export function chainDates(cert: readonly X509Certificate[], nowMs: number): ChainDates {
  const path = pathOf({ cert, ca: [] }, nowMs);
  const due = path
    .filter((one) => isDue(one, nowMs))
    .map((one) => ({ text: `The certificate "${nameOf(one)}" ${when(one, nowMs)}.`, isValid: isValid(one, nowMs) }));
  return { expiresAtMs: Math.min(...path.map(endMs)), due };
}

function problemsIn(files: CertificateFiles, file: 'cert' | 'ca', nowMs: number): readonly CertificateProblem[] {
  const listed = files[file];
  const due = listed.filter((one) => isDue(one, nowMs));
  if (due.length === 0) return [];
  const key = `${files.key}.${file}`;
  const path = pathOf(files, nowMs);
  const hasValid = listed.some((one) => isValid(one, nowMs));
  // Without `tls.ca`, servers accept each other's certificates whatever their dates.
  const isForQuorum = files.key === 'consensus.tls' || (files.key === 'tls' && files.ca.length > 0);
  const apply = files.key === 'consensus.tls' ? 'restart that server' : 'run `lic serve --reread` on that server';
  return due.flatMap((one) => {
    const isNeeded = path.includes(one) || !hasValid || listed.length === 1;
    // A successor may be installed before its time, and a predecessor may stay in the file.
    if (!isNeeded && (startMs(one) > nowMs || listed.some((other) => renews(other, one)))) return [];
    const isBroken = isNeeded && !isValid(one, nowMs);
    const isOwn = one === files.cert[0];
    const subject = isOwn ? 'The certificate' : `The CA certificate "${nameOf(one)}"`;
    const remedy = isNeeded ? 'Replace the file' : 'Renew that certificate, or remove it if nothing depends on it';
    const about = isOwn ? key : `${key}/${one.fingerprint256.replaceAll(':', '').slice(0, 8).toLowerCase()}`;
    const found = notice('CERTIFICATE_ENDING', `${subject} in \`${key}\` of its configuration ${when(one, nowMs)}.`, {
      advice: `${remedy}, and ${apply}.`,
      ...(about === 'tls.cert' ? {} : { about }),
      ...(isBroken ? { severity: 'critical' } : {}),
    });
    return [{ key, notice: found, locksOut: isBroken && isForQuorum }];
  });
}

/** The server's certificate and its issuers. Like OpenSSL, it prefers trusted issuers, and among them valid ones. */
function pathOf({ cert, ca }: Pick<CertificateFiles, 'cert' | 'ca'>, nowMs: number): readonly X509Certificate[] {
  const path = cert.slice(0, 1);
  for (let last = path[0]; last !== undefined && !last.checkIssued(last); ) {
    const issued = last;
    const issuersIn = (listed: readonly X509Certificate[]) =>
      listed
        .filter((one) => !path.includes(one) && issued.checkIssued(one) && issued.verify(one.publicKey))
        .sort((a, b) => Number(isValid(b, nowMs)) - Number(isValid(a, nowMs)) || endMs(b) - endMs(a));
    last = issuersIn(ca)[0] ?? issuersIn(cert)[0];
    if (last !== undefined) path.push(last);
  }
  return path;
}

/** Whether `next` verifies all that `old` does, for longer and without a gap. */
function renews(next: X509Certificate, old: X509Certificate): boolean {
  const isSame = next.subject === old.subject && next.publicKey.equals(old.publicKey);
  return isSame && endMs(next) > endMs(old) && startMs(next) <= endMs(old);
}

function nameOf({ subject = '' }: X509Certificate): string {
  return /^CN=(.*)$/m.exec(subject)?.[1] ?? subject.replaceAll('\n', ', ');
}

function when(one: X509Certificate, nowMs: number): string {
  if (startMs(one) > nowMs) return `is not valid before ${dayOf(startMs(one))}`;
  return `${endMs(one) > nowMs ? 'expires' : 'has expired'} on ${dayOf(endMs(one))}`;
}
