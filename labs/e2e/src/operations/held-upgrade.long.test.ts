import { mkdir, readFile, writeFile } from 'node:fs/promises';
import type { ClientUnderTest } from '@lic/conformance/src/clients/client-under-test.ts';
import { withOwnEtc } from '@lic/conformance/src/clients/own-etc.ts';
import { ledgerVersions } from '@lic/core/internal/ledger';
import type { LabHost } from '@lic/support/network-lab';
import { previousRelease } from '@lic/support/releases';
import { expect, it } from 'vitest';
import { buildMsMax, packageFormats, packageOfCommit } from '../installed/artifacts.ts';
import { type Installation, upgradeRollBackAndFinalize } from '../released/held-upgrade.ts';
import { missingForProducts, productFeatures, ReleasedProducts } from '../released/released-products.ts';
import { Vendor } from '../setup/vendor.ts';
import { type Machine, missingForMachines } from './machine.ts';
import { laterPackage, packageFiles } from './packages.ts';
import { named } from './page.ts';
import { Site } from './site.ts';

const missing = missingForMachines() || missingForProducts;
const config = '/etc/lic/config.yaml';
const deleteHold = `sudo -u lic sed -i /holdUpgrade/d ${config}`;
const runsInstalledProgram = 'sudo test /proc/$(systemctl show -P MainPID lic)/exe -ef /usr/bin/lic';

/** The same client on a host of the lab, with the /etc/hosts in `OWN_ETC`. */
const on =
  ({ enter }: LabHost) =>
  (client: ClientUnderTest): ClientUnderTest => ({
    ...client,
    async build() {
      const command = await withOwnEtc(client).build();
      return { ...command, argv: [...enter, ...command.argv] };
    },
  });

it.for(packageFormats)(
  "the previous release's %s is upgraded, rolled back, upgraded and finalized, while its clients in all languages work",
  { timeout: buildMsMax },
  async (format, { skip }) => {
    skip(missing !== '', missing);
    await ReleasedProducts.build();
    const previous = await readFile(await packageOfCommit(format, previousRelease.commit));
    // Until a release sets its version, the built package has that of the previous one.
    const later = await readFile(await laterPackage(format));
    await using site = await Site.make({ isQuick: true, format });
    await using acme = await Vendor.make('acme');
    const catalog = { vendor: 'acme', products: { studio: { features: productFeatures } } };
    await writeFile(acme.directory.at('catalog.yaml'), JSON.stringify(catalog));
    await site.boot();
    const { admin, servers } = site;
    const [first] = servers;
    const at = (rank: number): Machine => servers[rank - 1] ?? first;

    await site.onEach((server) => server.put(packageFiles[format], previous));
    await site.onEach((server) => server.run('install'));
    await site.publish('acme', acme);
    const { key } = JSON.parse(await acme.run('sell', 'example', '--product', 'studio=1', '--for', '1y'));
    await site.onEach((server) => server.run('setup', key));
    await site.onEach((server) =>
      server.sh(`echo 'snapshotEntries: 40' | sudo tee -a ${config} && sudo systemctl restart lic`),
    );
    await first.run('take-secret');
    await admin.put('vendor.pub', await first.get('vendor.pub'));
    await site.becomeAdministrator();
    await site.serves();

    const etc = acme.directory.at('etc');
    await mkdir(etc);
    await writeFile(`${etc}/hosts`, site.hosts);
    await using products = new ReleasedProducts({
      addresses: (await admin.sh('printf $LIC_SERVERS')).split(','),
      vendorKeys: [String(await first.get('vendor.pub')).trim()],
    });
    await products.start({ variables: { OWN_ETC: etc }, place: on(site.lab.host('admin')) });

    const rollBack = async (server: Machine): Promise<void> => {
      await server.sh(`sudo systemctl stop lic && ${deleteHold}`);
      await server.put(packageFiles[format], previous);
      await server.run('rollback');
    };
    const installation: Installation = {
      lic: (command) => admin.sh(`lic ${command} || true`),
      async upgrade(rank) {
        await at(rank).put(packageFiles[format], later);
        await at(rank).sh(`echo 'holdUpgrade: true' | sudo tee -a ${config}`);
        await at(rank).run('upgrade');
        await at(rank).sh(runsInstalledProgram);
      },
      async rollBack(rank) {
        await rollBack(at(rank));
        await at(rank).sh(runsInstalledProgram);
      },
      removeHold: (rank) => at(rank).sh(`${deleteHold}\nsudo -u lic ${named('lic serve --reread')} -c ${config}`),
      // The stop keeps systemd from restarting the server.
      kill: (rank) => at(rank).sh('sudo systemctl kill -s KILL lic && sudo systemctl stop lic'),
      start: (rank) => at(rank).sh('sudo systemctl start lic'),
      snapshotsOf: async (rank) => (await at(rank).sh('sudo ls /var/lib/lic/log')).match(/^.*\.snap$/gm) ?? [],
    };
    await upgradeRollBackAndFinalize(installation, products);
    if (ledgerVersions.max === previousRelease.ledgerVersion) return;

    // A rollback is now too late. The check says so, and the data stays intact.
    await expect(rollBack(first)).rejects.toThrow('LEDGER_VERSION');
    await first.put(packageFiles[format], later);
    await first.run('upgrade');
    await site.serves();
  },
);
