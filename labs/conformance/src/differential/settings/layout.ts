// Where a site's files lie, and how its settings name them.
import { dirname } from 'node:path';
import { configOf, homeOf, type Login } from '../machine/login.ts';
import { workDirectory } from '../machine/machine.ts';
import type { LicenseFile, Place, Setting, Site } from './site.ts';

/** The machine has a network of its own, so variables can name these ports before a server listens. */
export const ports = { own: 7411, foreign: 7412, malformed: 99_999 } as const;

/** The places of one vendor's settings for one login. */
export class Layout {
  /** The path or the variable of each place. */
  readonly names: Readonly<Record<Place, string>>;
  readonly #home: string;

  constructor(vendor: string, login: Login) {
    this.#home = homeOf(login);
    this.names = {
      userDirectory: `${configOf(login)}/${vendor}/licenses`,
      machineDirectory: `/etc/${vendor}/licenses`,
      product: '',
      vendorVariable: `${vendor.toUpperCase()}_LICENSE_SERVERS`,
      generalVariable: 'LIC_SERVERS',
      vendorUserFile: `${configOf(login)}/${vendor}/license-servers.conf`,
      vendorMachineFile: `/etc/${vendor}/license-servers.conf`,
      generalUserFile: `${configOf(login)}/lic/license-servers.conf`,
      generalMachineFile: '/etc/lic/license-servers.conf',
    };
  }

  variablesOf({ settings }: Site): readonly (readonly [string, string])[] {
    return (['vendorVariable', 'generalVariable'] as const).flatMap((place) =>
      settings[place] ? [[this.names[place], this.textOf(place, settings[place])] as const] : [],
    );
  }

  /** The absolute path of a file, and the path that the setting has. */
  locate(place: Place, { id, kind, folder = 'licenses', naming }: LicenseFile): readonly [string, string] {
    const [name, below] = [`${id}.lic`, `${folder}/${id}/${id}.lic`];
    const absolute = `${workDirectory}/${below}`;
    if (place.endsWith('Directory')) return [`${this.names[place]}/${name}`, ''];
    if (naming === 'tilde') return [`${this.#home}/${below}`, `~/${below}`];
    // The bare name of a missing file is a host's name.
    if (naming === 'bare' && kind !== 'missing')
      return [`${place.endsWith('File') ? dirname(this.names[place]) : workDirectory}/${name}`, name];
    if (naming === 'relative') return [absolute, below];
    return [absolute, naming === 'directory' ? dirname(absolute) : absolute];
  }

  entriesOf(place: Place, { files = [], server, separator = '\n', hasComment }: Setting): string[] {
    const paths = files.map((file) => {
      const [, path] = this.locate(place, file);
      const staysWhole = file.kind !== 'missing' && (place === 'product' || separator.includes('\n'));
      return file.naming === 'quoted' || (/[,;#]/.test(path) && !staysWhole) ? `"${path}"` : path;
    });
    if (server === undefined) return paths;
    // In the product's list, JavaScript leaves the syntax after a scheme to the transport, which may be a custom one.
    const scheme = place === 'product' && server === 'malformed' ? '' : 'tls://';
    return [hasComment ? `${ports[server]}@127.0.0.1` : `${scheme}127.0.0.1:${ports[server]}`, ...paths];
  }

  textOf(place: Place, setting: Setting): string {
    const text = this.entriesOf(place, setting).join(setting.separator ?? '\n');
    return setting.hasComment ? `# Geändert: "old", /opt/old.lic\r\n${text}\n  # end` : text;
  }
}
