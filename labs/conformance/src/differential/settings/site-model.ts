// "The order" and "The trial" of docs/reference/local-licenses.md. The choice among errors is left to the comparison.
import { type LicenseFile, type Place, places, type Setting, type Site } from './site.ts';

/** Predicts which license serves each checkout. */
export class SiteModel {
  readonly #site: Site;
  /** The places of the settings that count. */
  readonly #places: readonly Place[];
  /** The files of the license directories, under keys that sort as a client tries them. */
  readonly #files = new Map<string, LicenseFile>();
  readonly #taken = new Set<string>();
  #trial: Site['trial'];

  constructor(site: Site) {
    this.#site = site;
    this.#trial = site.trial;
    this.#places = site.settings.product ? ['product'] : places.slice(2).filter((place) => site.settings[place]);
    for (const place of places.slice(0, 2))
      for (const file of site.settings[place]?.files ?? []) this.setFile(place, file.id, file);
  }

  /** Whether a malformed setting stops a client that starts now. */
  get isStopped(): boolean {
    const [first = 'generalVariable'] = this.#places;
    if (this.#site.settings[first]?.server !== 'malformed') return false;
    return first === 'product' || (first.startsWith('vendor') && this.#files.size === 0);
  }

  setFile(directory: Place, name: string, file: LicenseFile | undefined): void {
    const key = `${places.indexOf(directory)} ${name}`;
    if (file === undefined) this.#files.delete(key);
    else this.#files.set(key, file);
  }

  restart(): void {
    this.#taken.clear();
  }

  /** The id of the license that grants the next seat. */
  checkout(): string | undefined {
    const directories = { files: [...this.#files.keys()].sort().flatMap((key) => this.#files.get(key) ?? []) };
    const settings: Setting[] = [directories, ...this.#places.flatMap((place) => this.#site.settings[place] ?? [])];
    for (const { files = [], server } of settings) {
      const free = files.find(({ id, kind }) => kind === 'good' && !this.#taken.has(id));
      if (free !== undefined) return this.#take(free.id);
      if (!this.#site.isOffline && (server === 'own' || files.some(({ kind }) => kind === 'triad'))) return 'SITE';
    }
    if (!this.#mayUseTrial(settings) || this.#taken.has('TRIAL')) return undefined;
    this.#trial = 'begun';
    return this.#take('TRIAL');
  }

  #take(id: string): string {
    this.#taken.add(id);
    return id;
  }

  #mayUseTrial(settings: readonly Setting[]): boolean {
    const found = settings.flatMap(({ files = [], server }) => [...files.map(({ kind }) => kind), server ?? []].flat());
    if (found.includes('good') || this.#places.some((place) => !place.startsWith('general'))) return false;
    const harmless = ['otherVendor', 'otherFeature', ...(this.#site.isOffline ? [] : ['foreign'])];
    return this.#trial === 'begun' || (this.#trial === 'new' && found.every((kind) => harmless.includes(kind)));
  }
}
