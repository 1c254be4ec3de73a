/** The releases of a hurried author. Each builds on the last correct release, and all but `rename` have one slip. */
import type { Slip } from './plan.js';
import { codeOf, type Receipt, type Release, type Shop, type ShopCommands } from './shop.js';

export interface Build {
  readonly version: number;
  readonly code: ReturnType<typeof codeOf>;
}

interface Change {
  readonly keepsVersion?: true;
  readonly initial?: (shop: Shop) => void;
  /** Replaces every command. `isInForce` tells whether the version of this build is. */
  readonly command?: (shop: Shop, former: (shop: Shop) => Receipt, isInForce: boolean) => Receipt;
  readonly step?: (shop: Shop, version: number) => void;
}

export function renameRevenue(shop: Shop): void {
  shop['income'] = shop.revenue;
  Reflect.deleteProperty(shop, 'revenue');
}

function withIncome(shop: Shop, former: (shop: Shop) => Receipt): Receipt {
  const view = { ...shop, revenue: shop['income'] as number };
  const receipt = former(view);
  Object.assign(shop, { count: view.count, income: view.revenue });
  return receipt;
}

const RENAME = { initial: renameRevenue, step: renameRevenue };

const CHANGES: Readonly<Record<Slip, Change>> = {
  rename: { ...RENAME, command: (shop, former, isInForce) => (isInForce ? withIncome(shop, former) : former(shop)) },
  'new-shape-only': { ...RENAME, command: withIncome },
  'forgotten-version': { ...RENAME, command: withIncome, keepsVersion: true },
  'changed-rule': {
    command(shop, former) {
      shop.revenue += 5;
      return former(shop);
    },
  },
  'field-used-early': {
    initial: (shop) => Object.assign(shop, { visits: 0 }),
    command(shop, former) {
      shop['visits'] = (shop['visits'] as number) + 1;
      return former(shop);
    },
    step(shop) {
      shop['visits'] ??= 0;
    },
  },
  'forgotten-step': {
    initial: (shop) => Object.assign(shop.products, { tax: 2 }),
    command(shop, former, isInForce) {
      if (isInForce) shop.revenue += shop.products['tax'] as number;
      return former(shop);
    },
  },
  'misspelled-step': {
    step(shop) {
      shop.revenue = (shop['revenu'] as number) * 100;
    },
  },
};

export function buildOf(release: Release, slip: Slip): Build {
  const { keepsVersion, initial, command, step } = CHANGES[slip];
  const code = codeOf(release);
  const next = release.version + 1;
  initial?.(code.initial);
  const commands: ShopCommands = {};
  for (const [name, former] of Object.entries(code.commands)) {
    commands[name] = command
      ? (shop, input, entry) => command(shop, (one) => former(one, input, entry), entry.version >= next)
      : former;
  }
  const migrate = (shop: Shop, version: number): void => (version === next ? step : code.migrate)?.(shop, version);
  return {
    version: keepsVersion ? release.version : next,
    code: { initial: code.initial, commands, migrate },
  };
}
