/** The releases of a typed app, and the oracle: one plain object to which the acknowledged commands are applied. */
import type { Round } from './plan.js';

/** It adds a field and a command with its name. With a new version, it also changes the command `sell`. */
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

export interface Shop {
  [topLevel: string]: unknown;
  count: number;
  revenue: number;
  readonly products: Record<string, unknown>;
  readonly racks: readonly Record<string, number>[];
}

export interface Receipt {
  readonly position: number;
  readonly version: number;
}

export type ShopCommands = Record<
  string,
  (shop: Shop, input: undefined, entry: { readonly version: number }) => Receipt
>;

const parentOf = (shop: Shop, { place }: Feature): Record<string, unknown> =>
  place === 'nested' ? shop.products : shop;

const productOf = (shop: Shop, feature: Feature) => parentOf(shop, feature)[feature.name] as Product | undefined;

function addFields(shop: Shop, { features }: Release): Shop {
  for (const feature of features) parentOf(shop, feature)[feature.name] ??= { price: feature.price, sold: 0 };
  return shop;
}

function sell(shop: Shop, features: readonly Feature[], version: number): Receipt {
  // No deploy may bring back this initial entry.
  delete shop.products['voucher'];
  shop.revenue += 1;
  for (const feature of features) {
    const product = productOf(shop, feature) ?? { price: Number.NaN, sold: 0 };
    shop.revenue += product.price;
    product.sold++;
  }
  return { position: shop.count++, version };
}

/** The argument of `defineState`. */
export function codeOf(release: Release) {
  const { features } = release;
  const inForce = (version: number) => features.filter((one) => one.rules !== 'same-version' && one.version <= version);
  const commands: ShopCommands = { sell: (shop, _, { version }) => sell(shop, inForce(version), version) };
  for (const feature of features) commands[feature.name] = (shop, _, { version }) => sell(shop, [feature], version);
  const migrated = features.flatMap(({ rules, version }) => (rules === 'migration' ? version : []));
  const migrate = (shop: Shop, version: number): void => {
    if (migrated.includes(version)) shop.revenue *= 3;
  };
  const initial = addFields({ count: 0, revenue: 0, products: { voucher: 1 }, racks: [{ width: 1 }] }, release);
  return { initial, commands, migrate: migrated.length > 0 ? migrate : undefined };
}

/** What every member must have once `release` is in force. No command uses a field before its release, so all exist from the start. */
export function expectedShop(
  release: Release,
  acknowledged: readonly (Receipt & { readonly command: string })[],
): Shop {
  const { initial: shop, commands, migrate } = codeOf(release);
  let inForce = 0;
  for (const { command, version } of acknowledged.toSorted((one, other) => one.position - other.position)) {
    for (; inForce < version; inForce++) migrate?.(shop, inForce + 1);
    commands[command]?.(shop, undefined, { version });
  }
  return shop;
}
