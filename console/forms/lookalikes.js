// Questions about a new SKU, barcode or channel that seems to exist already.
import { groupBy } from "../imports/groups.js";
import { knownChannels } from "../lookups.js";
import { itemsWithBarcode } from "../scanning/codes.js";
import { essenceOf, skusLike } from "../sku_list.js";
import { nameText, number, someOf } from "../words.js";

const MAX_NAMED = 10;

/** One question for all of these SKUs that are new, and look like an existing one or like each other. @param {string[]} skus */
export async function skuDoubt(skus) {
  const found = await skusLike(skus);
  const existing = groupBy(found.skus, essenceOf);
  const added = [...new Set(skus)].filter((sku) => essenceOf(sku) && !existing.get(essenceOf(sku))?.includes(sku));
  const texts = [...groupBy(added, essenceOf)].flatMap(([essence, alike]) => {
    const [names, others] = [alike, existing.get(essence) ?? []].map((some) => some.map(nameText));
    if (others.length > 0) {
      return names.map((name) => `${name} looks like the existing SKU ${someOf(others)}.`);
    }
    return names.slice(1).map((name) => `${name} looks like ${names[0]}, which is new too.`);
  });
  if (texts.length === 0) {
    return found.hasMore && "Not all existing SKUs could be compared. Are the new SKUs spelled correctly?";
  }
  const more = texts.length > MAX_NAMED ? [`${number(texts.length - MAX_NAMED)} more look alike.`] : [];
  const question = texts.length === 1 ? "Is it another product?" : "Are they different products?";
  return [...texts.slice(0, MAX_NAMED), ...more, question].join(" ");
}

/** @param {string | undefined} channel */
export async function channelDoubt(channel) {
  const others = channel ? (await knownChannels().like(channel)).found.filter((name) => name !== channel) : [];
  return (
    others.length > 0 &&
    `The channel ${nameText(channel ?? "")} looks like ${someOf(others.map(nameText))}, but does not share its quotas. Is it another channel?`
  );
}

/** @param {string} sku @param {string} barcode may be empty */
export async function barcodeDoubt(sku, barcode) {
  const others = (barcode ? await itemsWithBarcode(barcode) : []).filter((item) => item.sku !== sku);
  return (
    others.length > 0 &&
    `The barcode ${barcode} belongs to ${someOf(others.map((item) => nameText(item.sku)))}. Should they share it?`
  );
}
