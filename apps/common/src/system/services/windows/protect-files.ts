import { type Dirent, existsSync, lstatSync, readdirSync, writeFileSync } from 'node:fs';
import { win32 } from 'node:path';
import { configName, homeOf, isPublic, serverListName, standardService } from './layout.ts';
import { descriptorOf, type FileKind } from './permissions.ts';
import { assertOrigin, ownState } from './refusals.ts';
import { callHost } from './service-host.ts';

/** A file or directory of a service. */
interface Entry {
  readonly path: string;
  readonly service: string;
  readonly kind: FileKind;
}

/**
 * Creates the directory of a service, and gives everything in it its ACL. It does the same for the vendors in `root`
 * that have no service yet, since administrators' commands act on all configurations there.
 */
export function protectFiles(root: string, name: string): void {
  const checked = new Set<string>();
  const check = ({ path, service }: Entry): void => {
    if (checked.has(path) || !isPresent(path)) return;
    assertOrigin(path, service);
    checked.add(path);
  };
  const own: Entry = { path: homeOf(root, name), service: name, kind: 'home' };
  // A refusal changes nothing, so everything is checked first.
  for (const entry of entriesOfHome(root, 'lic', name)) check(entry);
  // Users can add to a directory until it is protected, so it is listed again afterwards.
  for (const entry of entriesOfHome(root, 'lic', name)) {
    check(entry);
    // A running server may have renamed a temporary file, in whose place the host would create a directory.
    if (entry.kind === 'home' || isPresent(entry.path)) protect(entry);
  }
  if (!isPresent(own.path)) protect(own);
}

/** Files that were written after {@link protectFiles} have inherited a private ACL. */
export function sharePublicFiles(root: string, service: string): void {
  const home = homeOf(root, service);
  for (const file of childrenOf(home).filter((child) => kindOf(child) === 'public'))
    protect({ path: win32.join(home, file.name), service, kind: 'public' });
  reserveServerList(root);
}

/** A list that is created later would inherit a private ACL, while an edited one keeps its own. Products skip an empty one. */
function reserveServerList(root: string): void {
  const path = win32.join(root, serverListName);
  if (isPresent(path)) return;
  writeFileSync(path, '', { flag: 'wx' });
  protect({ path, service: 'lic', kind: 'public' });
}

function protect({ path, service, kind }: Entry): void {
  callHost(['protect', path, descriptorOf(service, kind)], `The permissions of ${path} can't be set`);
}

/** Unlike `existsSync`, this sees a link that has no target. */
const isPresent = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

const childrenOf = (path: string) => (isPresent(path) ? readdirSync(path, { withFileTypes: true }) : []);

/**
 * Lists a directory only after the caller has dealt with it. An installed service's files were protected before its
 * installation, so they are left out, except for the top level of the `wanted` one.
 */
function* entriesOfHome(root: string, service: string, wanted: string): Generator<Entry> {
  const home = homeOf(root, service);
  const isWanted = (name: string): boolean => name.toLowerCase() === wanted.toLowerCase();
  const isNew = ownState(service, home) === 'absent';
  const isIncluded = isNew || isWanted(service);
  if (isIncluded) yield { path: home, service, kind: 'home' };
  for (const child of childrenOf(home)) {
    const path = win32.join(home, child.name);
    const config = win32.join(path, configName);
    const vendor = standardService(root, config)?.name;
    if (vendor !== undefined && (isWanted(vendor) || existsSync(config))) yield* entriesOfHome(root, vendor, wanted);
    else if (isNew && child.isDirectory()) yield* privateEntries(path, service);
    else if (isIncluded) yield { path, service, kind: kindOf(child) };
  }
}

function kindOf(child: Dirent): FileKind {
  if (child.isDirectory()) return 'directory';
  return isPublic(child.name) ? 'public' : 'file';
}

/** Each gets its own ACL, because a file that was moved here has kept the one that it had. */
function* privateEntries(directory: string, service: string): Generator<Entry> {
  yield { path: directory, service, kind: 'directory' };
  for (const child of childrenOf(directory)) {
    const path = win32.join(directory, child.name);
    if (child.isDirectory()) yield* privateEntries(path, service);
    else yield { path, service, kind: 'file' };
  }
}
