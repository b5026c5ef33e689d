import { dayMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectError, expectThat, Refusal } from '../../runner/expectations.ts';
import type { Product } from '../../runner/product.ts';
import { strangersKey } from '../../servers/vendor-keys.ts';
import { type Case, type Desk, orRefusal } from '../desk.ts';
import { encodings } from '../encodings.ts';
import type { Login } from '../machine/login.ts';
import { workDirectory } from '../machine/machine.ts';
import { Layout, ports } from './layout.ts';
import { type Action, type LicenseFile, places, type Site } from './site.ts';
import { SiteModel } from './site-model.ts';

const otherVendor = { vendor: 'globex', privateKeyPem: strangersKey.privateKeyPem };
const offlineWaitMs = 300;

/** The login with the variables of all these sites, by their vendors, so that one process can play them all. */
export function withVariables(login: Login, sites: readonly (readonly [string, Site])[]): Login {
  const variables = sites.flatMap(([vendor, site]) => new Layout(vendor, login).variablesOf(site));
  return { ...login, variables: { ...login.variables, ...Object.fromEntries(variables) } };
}

/** Sets up a site, and checks which license serves each checkout. The login must have the site's variables. */
export function siteCase(vendor: string, site: Site, login: Login): Case {
  return {
    vendor,
    logins: [login],
    input: site,
    play: (desk) => new Visit(desk, site, new Layout(vendor, login)).play(),
  };
}

class Visit {
  readonly #desk: Desk;
  readonly #site: Site;
  readonly #layout: Layout;
  readonly #model: SiteModel;
  #serverKey = strangersKey.publicKey;
  #trial: string | undefined;
  #product: Product | undefined;

  constructor(desk: Desk, site: Site, layout: Layout) {
    this.#desk = desk;
    this.#site = site;
    this.#layout = layout;
    this.#model = new SiteModel(site);
  }

  async play(): Promise<void> {
    if (this.#site.trial !== undefined) await this.#prepareTrial();
    if (!this.#site.isOffline) {
      this.#serverKey = (await this.#desk.serve({}, ports.own)).key;
      await this.#desk.serve(otherVendor, ports.foreign);
    }
    await this.#writeFiles();
    for (const action of this.#site.actions) {
      if (this.#product !== undefined || !this.#model.isStopped) await this.#act(action);
      else
        return void (await expectError(
          this.#open().then((one) => one.checkout('cad')),
          'ADDRESS_INVALID',
        ));
    }
  }

  async #prepareTrial(): Promise<void> {
    const [desk, path] = [this.#desk, `${workDirectory}/trial.lic`];
    this.#trial = await desk.sign('TRIAL', { days: 30 });
    if (this.#site.trial === 'new') return;
    desk.machine.write(path, this.#trial);
    const product = await desk.open({ servers: [path] });
    await product.checkout('cad');
    await product.close();
    desk.machine.moveClock((this.#site.trial === 'ended' ? 40 : 5) * dayMs);
  }

  async #writeFiles(): Promise<void> {
    const [{ machine }, layout] = [this.#desk, this.#layout];
    for (const place of places) {
      const setting = this.#site.settings[place];
      for (const file of setting?.files ?? [])
        if (file.kind !== 'missing') machine.write(layout.locate(place, file)[0], await this.#textOf(file));
      if (setting !== undefined && place.endsWith('File'))
        machine.write(layout.names[place], encodings[setting.encoding ?? 'UTF-8'](layout.textOf(place, setting)));
    }
  }

  async #textOf({ id, kind }: LicenseFile): Promise<string> {
    const desk = this.#desk;
    const server = { rank: 1, name: 'primary', address: `tls://127.0.0.1:${ports.own}`, key: this.#serverKey };
    if (kind === 'triad') return desk.sign(id, {}, { servers: [server] });
    if (kind === 'expired') return desk.sign(id, { expiresAt: '2020-12-31' });
    if (kind === 'otherFeature') return desk.sign(id, { name: 'cam' });
    if (kind === 'otherHost') return desk.sign(id, {}, { hostId: 'host:m0123456789abcdef' });
    if (kind === 'otherVendor') return desk.sign(id, {}, otherVendor);
    return (await desk.sign(id)).slice(0, kind === 'damaged' ? 150 : undefined);
  }

  async #open(): Promise<Product> {
    const { settings, isOffline } = this.#site;
    const servers = settings.product && this.#layout.entriesOf('product', settings.product);
    this.#product ??= await this.#desk.open({
      servers,
      trial: this.#trial,
      ...(isOffline && { controlWaitMs: offlineWaitMs }),
    });
    return this.#product;
  }

  async #act([kind, file]: Action): Promise<void> {
    const { machine } = this.#desk;
    switch (kind) {
      case 'checkout':
        return this.#checkout();
      case 'features':
        return this.#list();
      case 'install':
        return this.#install(file);
      case 'restart':
        await this.#product?.close();
        this.#product = undefined;
        return this.#model.restart();
      case 'copy':
        machine.write(this.#layout.locate('userDirectory', file)[0], await this.#textOf(file));
        return this.#model.setFile('userDirectory', file.id, file);
      case 'remove':
        machine.remove(this.#layout.locate('userDirectory', file)[0]);
        return this.#model.setFile('userDirectory', file.id, undefined);
    }
  }

  async #checkout(): Promise<void> {
    const result = await orRefusal(this.#open().then((product) => product.checkout('cad')));
    const expected = this.#model.checkout();
    if (result instanceof Refusal) {
      expectThat(expected === undefined, `Expected a seat of ${expected}. ${result.message}`);
      return this.#noteDenial(result);
    }
    const { licenseId, source, sourcePath = '' } = result.facts;
    expectEqual("the seat's license", licenseId, expected);
    this.#desk.verdict.push(`${source} ${sourcePath}`);
  }

  async #noteDenial({ code, message }: Refusal): Promise<void> {
    const [cause = '', tried = ''] = message.split(' Tried: ');
    // C cuts a long message.
    this.#desk.verdict.push(`${code} ${tried.slice(0, 400)}`);
    const expectInCause = (what: string, texts: readonly string[]) =>
      expectThat(
        texts.some((text) => cause.includes(text)),
        `The error does not name ${what}. ${message}`,
      );
    const origins = places.filter((place) => this.#site.settings[place]).map((place) => this.#layout.names[place]);
    if (['NO_SERVER', 'SERVER_NOT_TRUSTED', 'ADDRESS_INVALID'].includes(code))
      expectInCause('its variable or file', [...origins, '.lic']);
    if (code === 'SERVERS_NOT_CONFIGURED') expectInCause('the license directory', [this.#layout.names.userDirectory]);
    if (code === 'EXPIRED' && tried.includes('trial (EXPIRED)'))
      expectInCause('the host id', [String(await this.#desk.hostId())]);
    if (['NO_SEATS', 'EXPIRED', 'UNKNOWN_FEATURE'].includes(code))
      expectThat(!/queue|administrator|ask .*holder/i.test(cause), `The advice is for servers. ${message}`);
  }

  async #list(): Promise<void> {
    const result = await orRefusal(this.#open().then((product) => product.features()));
    const listed = result instanceof Refusal ? [result.code] : result.map((one) => `${one.feature}/${one.licenseId}`);
    this.#desk.verdict.push(`features ${listed.join(' ')}`);
  }

  async #install(file: LicenseFile): Promise<void> {
    const result = await orRefusal((await this.#open()).install(await this.#textOf(file)));
    const isUsable = file.kind === 'good' || file.kind === 'otherFeature';
    expectThat(isUsable !== result instanceof Refusal, `Installing ${file.id} gave: ${String(result)}`);
    this.#desk.verdict.push(`install ${result instanceof Refusal ? result.code : result}`);
    if (result instanceof Refusal) return;
    this.#model.setFile(result.startsWith('/etc') ? 'machineDirectory' : 'userDirectory', `installed-${file.id}`, file);
  }
}
