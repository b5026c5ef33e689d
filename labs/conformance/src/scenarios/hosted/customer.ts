import type { Player, ProductOptions } from '../../runner/player.ts';
import type { Product } from '../../runner/product.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import { FakeHosting } from '../../servers/fake-hosting.ts';
import type { TlsFake } from '../../servers/tls-fake.ts';
import { features } from '../terms.ts';

/** A customer of a fake service, whose record names a fake server. */
export interface Customer {
  readonly player: Player;
  readonly hosting: FakeHosting;
  readonly server: TlsFake;
  readonly laptop: Workstation;
  /** Opens a product, and activates the key with it. */
  readonly activated: (options?: ProductOptions) => Promise<Product>;
}

/** A scenario of such a customer. It also checks that the key, the token, the secrets and the proofs are in no log or error. */
export function customerScenario(
  name: string,
  play: (customer: Customer) => Promise<void>,
  hasVariable = false,
): FakeScenario {
  return {
    name,
    isSlow: true,
    async play(player) {
      const hosting = player.own(await FakeHosting.listen(player.trace));
      const server = await player.fake({ features });
      hosting.serveAt(server);
      const laptop = await Workstation.start(player, hasVariable ? { ACME_LICENSE_KEY: hosting.key } : {});
      const activated = async (options?: ProductOptions): Promise<Product> => {
        if (options?.controlWaitMs !== undefined) await laptop.warmUp();
        const product = await laptop.open(hosting, options);
        await product.activate(hosting.key);
        return product;
      };
      await play({ player, hosting, server, laptop, activated });
      await laptop.expectKeptSecret(hosting.secrets);
    },
  };
}
