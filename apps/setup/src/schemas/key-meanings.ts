// What the keys of terms and catalogs mean, for editors. These texts are not in the zod schemas, because clients load
// the schema of a license, and its descriptions are quoted in errors. A test requires a text for every key.

/** A text for each key, by its path. A path leaves out list positions and the names in a map. */
export type Meanings = Readonly<Record<string, string>>;

const featureMeanings: Meanings = {
  name: 'The name by which a product requests the feature.',
  version: 'The newest version that the seats are valid for. Put it in quotes.',
  count: 'The number of seats that may be in use at one time, or the units of a metered feature.',
  package: 'Makes the feature a package. Each of its seats provides seats of all features listed.',
  'package.name': 'A feature in the package.',
  'package.version': "That feature's version.",
  'package.seats': 'The seats that one seat of the package provides. Default: 1.',
  suite: 'Makes the feature a suite. One seat of it is valid for all features listed.',
  'suite.name': 'A feature in the suite.',
  'suite.version': "That feature's version.",
  partOf: 'The suite that covers this feature. The entry adds no seats.',
  tokens: 'Makes the feature a pool of tokens, which pay for seats of the features listed.',
  'tokens.name': 'A feature that the tokens pay for.',
  'tokens.version': "That feature's version.",
  'tokens.tokens': 'The tokens that one seat costs.',
  metered: 'Makes `count` a number of units that are used up, in each period (UTC) or once.',
  startsAt: 'When the feature becomes valid. Default: immediately.',
  expiresAt: 'When the feature expires. Default: never.',
  days: 'For a license without servers: the feature expires this many days after its first use.',
  graceDays: 'The days after the expiry in which checkouts are still granted.',
  overdraft: 'The seats that may be taken above `count`.',
  sharedBy: 'Checkouts that agree in all of these attributes share one seat.',
  sharersMax: 'How many checkouts may share one seat. Default: any number.',
  named: 'Makes each seat belong to one user.',
  'named.changesMax': 'How many seats may be reassigned in each period.',
  'named.per': 'The calendar period (UTC) of `changesMax`.',
  lingerSeconds: 'How long a seat stays taken after its checkin.',
  minimumSeconds: 'The shortest time that a seat stays taken, counted from its checkout.',
  borrow: 'Allows seats to be borrowed for offline use.',
  'borrow.longestSeconds': 'The longest duration of a borrow.',
  'borrow.countMax': 'The most seats that may be borrowed at one time.',
  'borrow.returnsMax': 'How many seats may be returned early in each period. Default: any number.',
  'borrow.returnsPer': 'The calendar period (UTC) of `returnsMax`.',
  supportedUntil: 'The end of maintenance: the seats are for releases of the product up to this date.',
  leaseSeconds: "How long a client may use a seat without reaching a server. Default: the servers' `lease`.",
  reclaim: 'When the seat of a client that left without a checkin becomes free. Default: after its lease.',
  vendorData: 'Data for the product, which is sent with each grant.',
};

function within(parent: string, meanings: Meanings): Meanings {
  return Object.fromEntries(Object.entries(meanings).map(([path, text]) => [`${parent}.${path}`, text]));
}

export const termsMeanings: Meanings = {
  vendor: 'The name of the vendor that signs the license.',
  licensee: 'The customer that may use the license.',
  supersedes: 'The licenses that this license replaces.',
  servers: 'The servers that may serve the license. A trial or a single seat has none.',
  'servers.rank': "The server's rank. Ranks are unique and consecutive.",
  'servers.name': 'A unique name for the server.',
  'servers.address': 'The default address for clients. `lic sign` requires it, and `lic triad` fills it in.',
  'servers.key': "The server's public identity key. `lic sign` requires it, and `lic triad` fills it in.",
  'servers.hostId': 'Binds the server to a machine, as `lic identity` prints it.',
  hostId: 'Binds a license without servers to a machine.',
  features: 'The licensed features.',
  ...within('features', featureMeanings),
};

export const catalogMeanings: Meanings = {
  vendor: "The vendor's name, which appears in its licenses.",
  bindHosts: "Whether a new customer's servers are bound to their machines.",
  localSeats: 'Whether a trial or a single seat counts processes. `uncounted` allows any number on its machine.',
  serverCounts: 'How many servers a license may name.',
  activation: 'The rules for desktops that activate with a license key.',
  'activation.days': 'How many days a license file lasts without a refresh.',
  'activation.earlyMoves': 'How many released machines may still have a valid file: a number, or a share such as 25%.',
  'activation.offline': 'Whether a machine without a network may get a file for the whole term.',
  'activation.wholeTerm': 'Whether each activation and refresh gives a file for the whole term.',
  hosting: 'The settings for hosted seats. Without them, the office sells none.',
  'hosting.addresses':
    "Where clients reach the hosting processes, as tls://HOST:PORT. `*` stands for the customer's label.",
  'hosting.generation': 'The generation of the hosting secret. Raise it to replace a secret that has leaked.',
  'hosting.renew': 'The URL at which hosted customers renew. Default: `page.renew`.',
  page: 'What customers see of the vendor.',
  'page.url': "The public URL of the customers' page.",
  'page.name': "The vendor's name as customers know it. Default: `vendor`.",
  'page.support': 'Where customers get help: an e-mail address or a URL.',
  'page.renew': 'The URL at which customers renew.',
  products: 'The products for sale, by name.',
  'products.features': 'The features that the product licenses, without dates.',
  'products.subscribersFollow':
    "Whether a shop's subscribers get the product's current definition with their next period.",
  ...within('products.features', featureMeanings),
  'products.features.count': 'The seats or metered units in one unit of the product.',
};
