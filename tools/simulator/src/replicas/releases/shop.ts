/** The releases of a typed app, and the oracle: one plain object to which the acknowledged commands are applied. */
import type { Round } from './plan.js';

/** It adds a command with its name. With a new version, it also adds such a field, and changes the command `sell`. */
export interface Feature extends Pick<Round, 'place' | 'rules'> {
  readonly name: string;
  readonly version: number;
  readonly price: number;
}

export interface Release {
  readonly version: number;
  readonly features: readonly Feature[];
}

interface Product {
  price: number;
  sold: number;
}

/** What a command has got from the clock and the random numbers. */
interface Chance {
  readonly time: number;
  readonly ticket: number;
}

export interface Shop {
  [topLevel: string]: unknown;
  count: number;
  revenue: number;
  readonly products: Record<string, unknown>;
  /** The latest sales by their positions, the oldest first. */
  readonly sales: Map<number, Chance>;
}

export interface Receipt extends Chance {
  readonly position: number;
  readonly version: number;
}

export type ShopCommands = Record<
  string,
  (shop: Shop, input: undefined, entry: { readonly version: number }) => Receipt
>;

/** The command that makes a sale, and then throws this message. */
export const FAILING = 'decline';
const KEPT_SALES = 40;

const parentOf = (shop: Shop, { place }: Feature): Record<string, unknown> =>
  place === 'nested' ? shop.products : shop;

const productOf = (shop: Shop, feature: Feature) => parentOf(shop, feature)[feature.name] as Product | undefined;

const withField = ({ features }: Release, version: number): Feature[] =>
  features.filter((one) => one.rules !== 'same-version' && one.version <= version);

function sell(shop: Shop, features: readonly Feature[], version: number, { time, ticket }: Chance): Receipt {
  // No deploy may bring back this initial entry.
  delete shop.products['voucher'];
  shop.revenue += 1;
  for (const feature of features) {
    const product = productOf(shop, feature) ?? { price: Number.NaN, sold: 0 };
    shop.revenue += product.price;
    product.sold++;
  }
  shop.sales.set(shop.count, { time, ticket });
  if (shop.sales.size > KEPT_SALES) shop.sales.delete(shop.sales.keys().next().value as number);
  return { position: shop.count++, version, time, ticket };
}

/** A conversion multiplies all amounts, so it shows if a skipped release's field began with its latest value. */
function migrate(shop: Shop, release: Release, version: number): void {
  const features = withField(release, version);
  for (const feature of features.filter((one) => one.version === version)) {
    parentOf(shop, feature)[feature.name] ??= { price: feature.price, sold: 0 };
    if (feature.rules !== 'conversion') continue;
    shop.revenue *= 3;
    for (const one of features) (productOf(shop, one) as Product).price *= 3;
  }
}

function commandsOf(release: Release, chance: () => Chance): ShopCommands {
  const commands: ShopCommands = {
    sell: (shop, _, { version }) => sell(shop, withField(release, version), version, chance()),
    [FAILING](shop, _, { version }) {
      sell(shop, withField(release, version), version, chance());
      throw new Error(FAILING);
    },
  };
  for (const feature of release.features) {
    const sold = feature.rules === 'same-version' ? [] : [feature];
    commands[feature.name] = (shop, _, { version }) => sell(shop, sold, version, chance());
  }
  return commands;
}

const firstShop = (): Shop => ({ count: 0, revenue: 0, products: { voucher: 1 }, sales: new Map() });

/** The argument of `defineState`. */
export function codeOf(release: Release) {
  const initial = firstShop();
  for (let version = 1; version <= release.version; version++) migrate(initial, release, version);
  return {
    initial,
    commands: commandsOf(release, () => ({ time: Date.now(), ticket: Math.random() })),
    migrate: (shop: Shop, version: number): void => migrate(shop, release, version),
  };
}

/** What every member must have once `release` is in force. The commands get the chances that their callers were told. */
export function expectedShop(
  release: Release,
  acknowledged: readonly (Receipt & { readonly command: string })[],
): Shop {
  const shop = firstShop();
  let inForce = 0;
  for (const receipt of acknowledged.toSorted((one, other) => one.position - other.position)) {
    for (; inForce < receipt.version; inForce++) migrate(shop, release, inForce + 1);
    commandsOf(release, () => receipt)[receipt.command]?.(shop, undefined, receipt);
  }
  return shop;
}
