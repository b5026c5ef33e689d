import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expectError, expectFields } from '../runner/expectations.ts';
import type { Scenario } from '../runner/scenario.ts';
import type { TlsFake } from '../servers/tls-fake.ts';
import { features } from './terms.ts';

const portOf = ({ address }: TlsFake): string => new URL(address).port;

async function writeList(directory: string, vendor: string, text: string): Promise<void> {
  await mkdir(join(directory, vendor), { recursive: true });
  await writeFile(join(directory, vendor, 'license-servers.conf'), text);
}

/** What a client reads from the environment of its process. */
export const environmentScenarios: readonly Scenario[] = [
  {
    name: "servers are found in the vendor's variable, then in LIC_SERVERS",
    isSlow: true,
    async play(player) {
      const own = await player.fake({ features, id: 'OWN' });
      const general = await player.fake({ features, id: 'GENERAL', vendor: 'globex' });
      const [down, directory] = [await player.fake({ features }), await player.file('config')];
      down.goDown();
      await writeList(directory, 'globex', down.address);
      const driver = player.startDriver({
        ACME_LICENSE_SERVERS: `${down.address}; ${portOf(own)}@127.0.0.1`,
        LIC_SERVERS: `127.0.0.1:${portOf(general)}`,
        XDG_CONFIG_HOME: directory,
      });
      const find = (vendor: string) => player.checkout({ vendorKeys: own.vendorKeys }, 'compare', { driver, vendor });
      expectFields('the seat of acme', (await find('acme')).facts, { licenseId: 'OWN' });
      expectFields('the seat of globex', (await find('globex')).facts, { licenseId: 'GENERAL' });
      await driver.end();
      await player.trace.until('a goodbye or checkin', () => own.heard.some(({ t }) => /goodbye|checkin/.test(t)));
    },
  },
  {
    name: "servers are found in the vendor's file, then in the general one",
    isSlow: true,
    async play(player) {
      const [own, general] = [
        await player.fake({ features, id: 'OWN' }),
        await player.fake({ features, id: 'GENERAL' }),
      ];
      const directory = await player.file('config');
      const driver = player.startDriver({ XDG_CONFIG_HOME: directory, ACME_LICENSE_SERVERS: ' ' });
      const find = () => player.checkout({ vendorKeys: own.vendorKeys }, 'compare', { driver });
      await expectError(find(), 'SERVERS_NOT_CONFIGURED');
      await writeList(directory, 'lic', `${general.address}\n`);
      expectFields('the seat', (await find()).facts, { licenseId: 'GENERAL' });
      await writeList(directory, 'acme', `# Not ${general.address}\r\n127.0.0.1:${portOf(own)} # the primary\r\n`);
      expectFields('the seat', (await find()).facts, { licenseId: 'OWN' });
      await writeList(directory, 'acme', '127.0.0.1:99999');
      await expectError(find(), 'ADDRESS_INVALID');
    },
  },
];
