// Who may use the files of a Windows service. Accounts are SIDs throughout, since Windows translates their names.
import { createHash } from 'node:crypto';

/** An entry of an ACL that allows access. Entries that deny it are ignored, which errs towards a refusal. */
export interface Grant {
  readonly sid: string;
  readonly mask: number;
  /** It applies only to what is created inside the directory. */
  readonly isInheritOnly: boolean;
}

/** The security descriptor of a file or directory. */
export interface Security {
  /** A symbolic link, a junction or another reparse point. */
  readonly isLink: boolean;
  readonly owner: string;
  readonly grants: readonly Grant[];
}

/** Why a file or directory can't be trusted. */
export type Flaw = { readonly kind: 'link' } | { readonly kind: 'owner' | 'access'; readonly sid: string };

/** What a path is to a program: one of its files, the directory that has them, a directory above, or the drive's root. */
export type ProgramPart = 'file' | 'directory' | 'ancestor' | 'drive';

const administrators: ReadonlySet<string> = new Set([
  'S-1-5-18',
  'S-1-5-32-544',
  serviceSid('TrustedInstaller'),
  // CREATOR OWNER and OWNER RIGHTS stand for the owner, who is checked separately.
  'S-1-3-0',
  'S-1-3-4',
  // Wine's only user, who is an administrator. No Windows machine or domain has the identifier 0-0-0.
  'S-1-5-21-0-0-0-1000',
]);

/** Also the built-in Administrator and Domain Admins. Any other member of the group runs programs without elevation. */
const isAdministrator = (sid: string): boolean => administrators.has(sid) || /^S-1-5-21(-\d+){3}-(500|512)$/.test(sid);

const rights = {
  /** On a directory, these two add a file and a subdirectory. */
  write: 0x2,
  append: 0x4,
  deleteChild: 0x40,
  delete: 0x1_0000,
  writeAcl: 0x4_0000,
  writeOwner: 0x8_0000,
  genericAll: 0x1000_0000,
  genericWrite: 0x4000_0000,
} as const;

const takeOver = rights.writeAcl | rights.writeOwner | rights.genericAll;
const change = rights.write | rights.append | rights.genericWrite;

/** Windows loads DLLs from a program's directory, so nobody may add a file there. Anybody may add one to `C:\`. */
const replacingRights: Readonly<Record<ProgramPart, number>> = {
  file: takeOver | rights.delete | change,
  directory: takeOver | rights.delete | rights.deleteChild | change,
  ancestor: takeOver | rights.delete | rights.deleteChild,
  drive: takeOver | rights.deleteChild,
};

/** The SID of `NT SERVICE\NAME`. Windows derives it from the name, so an ACL can have it before the service exists. */
export function serviceSid(name: string): string {
  const hash = createHash('sha1').update(name.toUpperCase(), 'utf16le').digest();
  return `S-1-5-80-${[0, 4, 8, 12, 16].map((offset) => hash.readUInt32LE(offset)).join('-')}`;
}

/**
 * - `home`, the directory of a configuration: all users may list it. The service may add to it, but can't delete it or
 *   another vendor's directory in it. Whatever is created in it is private.
 * - `directory` and `file` are private.
 * - `public` is a file that all users may read, including the other vendors' services.
 */
export type FileKind = 'home' | 'directory' | 'file' | 'public';

/** The descriptor, in SDDL, of something that belongs to a service. None inherits from its parent. */
export function descriptorOf(service: string, kind: FileKind): string {
  const own = serviceSid(service);
  const list = '0x1200a9';
  const listAndAdd = '0x1200af';
  const entries = {
    home: `(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICIIO;FA;;;${own})(A;;${listAndAdd};;;${own})(A;;${list};;;BU)`,
    directory: `(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;${own})`,
    file: `(A;;FA;;;SY)(A;;FA;;;BA)(A;;FA;;;${own})`,
    public: `(A;;FA;;;SY)(A;;FA;;;BA)(A;;FA;;;${own})(A;;FR;;;BU)`,
  };
  // The service itself applies `public`, and it can't give a file to another owner.
  return `${kind === 'public' ? '' : 'O:BA'}D:P${entries[kind]}`;
}

/** Whether somebody else may have put this into a service's directory. An owner can always change the ACL again. */
export function originFlaw({ isLink, owner }: Security, service?: string): Flaw | undefined {
  if (isLink) return { kind: 'link' };
  return isTrusted(owner, service) ? undefined : { kind: 'owner', sid: owner };
}

/** Whether anybody but administrators and the service has access to this, or to what is created in it. */
export function privacyFlaw(security: Security, service: string): Flaw | undefined {
  return originFlaw(security, service) ?? accessFlaw(security.grants, service);
}

/** Whether anybody but administrators can replace a program through this part of its path. */
export function programFlaw(security: Security, part: ProgramPart): Flaw | undefined {
  const replacing = security.grants.filter(
    ({ mask, isInheritOnly }) => !isInheritOnly && (mask & replacingRights[part]) !== 0,
  );
  return originFlaw(security) ?? accessFlaw(replacing);
}

function accessFlaw(grants: readonly Grant[], service?: string): Flaw | undefined {
  const foreign = grants.find(({ sid }) => !isTrusted(sid, service));
  return foreign && { kind: 'access', sid: foreign.sid };
}

function isTrusted(sid: string, service: string | undefined): boolean {
  return isAdministrator(sid) || (service !== undefined && sid === serviceSid(service));
}
