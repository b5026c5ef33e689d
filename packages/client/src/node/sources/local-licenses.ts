import type { License } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import type { SeatSource } from '../../grants/grant.ts';
import { type CheckedLicense, checkLicenses, type LicenseChecks } from './check-licenses.ts';
import type { LicenseFile } from './license-files.ts';
import { type LocalSourceParts, localSource } from './local-source.ts';
import { type Source, type Trial, unusableSource } from './source.ts';

export type LocalLicensesParts = LicenseChecks & LocalSourceParts;

/** What a license file adds to its setting. */
export interface OpenedFile {
  readonly sources: readonly Source[];
  readonly addresses: readonly string[];
}

interface CheckedFile extends LicenseFile {
  readonly licenses: readonly CheckedLicense[];
}

type LocalCalls = ReturnType<typeof localSource>;

const keyOf = ({ vendor, id }: License): string => `${vendor} ${id}`;

function licenseSource(name: SeatSource, client: LocalCalls): Source {
  return { kind: 'license', name, run: (call) => call({ client }) };
}

/** The licenses of one client. A license stays open when its file is gone, because it may have seats. */
export class LocalLicenses {
  readonly #parts: LocalLicensesParts;
  readonly #open = new Map<string, { readonly license: License; readonly calls: LocalCalls }>();
  #files: readonly CheckedFile[] = [];

  constructor(parts: LocalLicensesParts) {
    this.#parts = parts;
  }

  /** Checks those of the settings' files that have changed, and returns each file's sources by its path. */
  async update(files: readonly LicenseFile[]): Promise<ReadonlyMap<string, OpenedFile>> {
    const distinct = new Map(files.map((file) => [file.path, file]));
    this.#files = await Promise.all([...distinct.values()].map((file) => this.#check(file)));
    const latest = new Map<string, License>();
    for (const { license } of this.#files.flatMap(({ licenses }) => licenses)) {
      if (isLicError(license) || license.servers.length > 0) continue;
      const other = latest.get(keyOf(license));
      if (!other || Date.parse(license.issuedAt) > Date.parse(other.issuedAt)) latest.set(keyOf(license), license);
    }
    const sourcesOf = ({ name, license, isForeign }: CheckedLicense): readonly Source[] => {
      if (isLicError(license)) return [{ ...unusableSource(name, license), isForeign }];
      return latest.get(keyOf(license)) === license ? [licenseSource(name, this.#callsOf(license, name))] : [];
    };
    return new Map(
      this.#files.map(({ path, licenses }) => [
        path,
        { sources: licenses.flatMap(sourcesOf), addresses: licenses.flatMap(({ addresses }) => addresses) },
      ]),
    );
  }

  async openTrial(text: string): Promise<Trial> {
    const { name, license } = (await checkLicenses(text, { kind: 'trial' }, this.#parts))[0]!;
    if (isLicError(license)) return { ...unusableSource(name, license), hasBegun: async () => false };
    const calls = this.#callsOf(license, name);
    return { ...licenseSource(name, calls), hasBegun: () => calls.hasBegun() };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open.values()].map(({ calls }) => calls.close()));
  }

  async #check({ path, content }: LicenseFile): Promise<CheckedFile> {
    const known = this.#files.find((file) => file.path === path);
    if (known && !isLicError(known.content) && !isLicError(content) && content.equals(known.content)) return known;
    const licenses = await checkLicenses(content, { kind: 'file', path }, this.#parts);
    for (const { license } of licenses)
      if (isLicError(license)) this.#parts.logger.debug('a license is not usable', { path, reason: license.message });
    return { path, content, licenses };
  }

  #callsOf(license: License, name: SeatSource): LocalCalls {
    const key = name.kind === 'trial' ? name.kind : keyOf(license);
    const known = this.#open.get(key);
    if (known?.license !== license) known?.calls.replace(license, name);
    const calls = known?.calls ?? localSource(license, name, this.#parts);
    this.#open.set(key, { license, calls });
    return calls;
  }
}
