import { closedError } from '../../errors/errors.ts';
import { runSerially } from '../../stores/run-serially.ts';
import type { Activations } from '../activation/activations.ts';
import type { HostedKey } from '../activation/hosted-key.ts';
import { HostedSource } from '../hosted/hosted-source.ts';
import type { FoundSetting } from './find-settings.ts';
import { type LicenseFile, readLicenseFiles } from './license-files.ts';
import type { LocalLicenses, OpenedFile } from './local-licenses.ts';
import { ServersSource } from './servers-source.ts';
import { type Source, type Trial, unusableSource } from './source.ts';
import type { SourceListParts } from './source-list-parts.ts';

/** Turns the license directories and settings into sources, and owns those. */
export class SourceList {
  readonly #parts: SourceListParts;
  readonly #activations: Activations | undefined;
  /** The last content of each path that a setting names. */
  readonly #read = new Map<string, readonly LicenseFile[]>();
  /** The source for each set of servers, keyed by its sorted addresses. */
  readonly #servers = new Map<string, ServersSource>();
  readonly #hosted = new Map<HostedKey, HostedSource>();
  #local: LocalLicenses | undefined;
  #trial: Promise<Trial> | undefined;
  #nextScan: Promise<readonly Source[]> | undefined;
  #isClosed = false;

  /** The licenses of the `activations` stand in for the files at their paths. */
  constructor(parts: SourceListParts, activations?: Activations) {
    this.#activations = activations;
    this.#parts = parts;
  }

  /** The sources other than the trial, in order, as the files are now. Calls share a scan that has not begun yet. */
  scan(): Promise<readonly Source[]> {
    this.#nextScan ??= runSerially(this, () => {
      this.#nextScan = undefined;
      return this.#scan();
    });
    return this.#nextScan;
  }

  /** The product's trial, which the first call opens from this text. */
  async trial(text: string): Promise<Trial> {
    const local = await this.#localLicenses();
    this.#trial ??= local.openTrial(text);
    return this.#trial;
  }

  checkOpen(): void {
    if (this.#isClosed) throw closedError();
  }

  /** Closes all sources. It does not wait for a scan, whose disk may hang. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const connected = [...this.#hosted.values(), ...this.#servers.values()];
    await Promise.all([this.#local?.close(), ...connected.map((source) => source.close())]);
  }

  async #scan(): Promise<readonly Source[]> {
    const { directories, settings } = this.#parts;
    const read = await Promise.all([
      this.#readFiles({ addresses: [], paths: directories }, 'licenseDirectory'),
      ...settings.map((setting) => this.#readFiles(setting, 'fileOrDirectory')),
    ]);
    const activated = (await this.#activations?.files()) ?? [];
    const hostedKeys = (await this.#activations?.hosted.keys()) ?? [];
    read[0].files.unshift(...activated);
    // If several files have one path, the first decides the position and the last supplies the content.
    const all = [...read.flatMap(({ files }) => files), ...activated];
    const opened = all.length === 0 ? undefined : await (await this.#localLicenses()).update(all);
    this.checkOpen();
    const [inDirectories = [], ...inSettings] = read.map(({ setting, files }) =>
      this.#sourcesOf(
        setting,
        files.map(({ path }) => ({ path, sources: [], addresses: [], ...opened?.get(path) })),
      ),
    );
    return [...new Set([...inDirectories, ...hostedKeys.map((key) => this.#hostedBy(key)), ...inSettings.flat()])];
  }

  #hostedBy(key: HostedKey): Source {
    const hosted = this.#hosted.get(key) ?? new HostedSource(key, this.#parts);
    this.#hosted.set(key, hosted);
    hosted.update();
    return hosted;
  }

  async #readFiles(setting: FoundSetting, kind: 'licenseDirectory' | 'fileOrDirectory') {
    const read = async (path: string): Promise<readonly LicenseFile[]> => {
      const files = await readLicenseFiles(path, kind, this.#read.get(path));
      this.#read.set(path, files);
      return files;
    };
    return { setting, files: (await Promise.all(setting.paths.map(read))).flat() };
  }

  #sourcesOf(setting: FoundSetting, files: readonly (OpenedFile & { readonly path: string })[]): readonly Source[] {
    if (setting.error) return [unusableSource({ kind: 'server' }, setting.error)];
    const local = files.flatMap(({ sources }) => sources);
    const addresses = [...new Set([setting, ...files].flatMap((one) => one.addresses))];
    if (addresses.length === 0) return local;
    const origins = [setting.origin ?? [], files.filter((file) => file.addresses.length > 0).map(({ path }) => path)];
    return [...local, this.#serversAt(addresses, origins.flat().join(' and ') || undefined)];
  }

  #serversAt(addresses: readonly string[], origin: string | undefined): Source {
    const key = addresses.toSorted().join();
    const source = this.#servers.get(key) ?? new ServersSource(this.#parts.connect({ addresses, origin }));
    this.#servers.set(key, source);
    return source;
  }

  async #localLicenses(): Promise<LocalLicenses> {
    if (this.#local !== undefined) return this.#local;
    // The code contains the whole ledger, which a product that only finds servers should not have to load.
    const { LocalLicenses: Licenses } = await import('./local-licenses.ts');
    this.#local ??= new Licenses(this.#parts);
    return this.#local;
  }
}
