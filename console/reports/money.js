// Amounts of money, which are exact: whole numbers of millionths.
import { number } from "../words.js";

const DECIMALS = 6;
const CENT = 10000n;

/** @param {string} cost such as "12.50" */
export function millionthsOf(cost) {
  const [whole, fraction = ""] = cost.split(".");
  return BigInt(whole + fraction.padEnd(DECIMALS, "0"));
}

/** With two decimals, or more if they are needed: "122517.333316". @param {bigint} amount @returns {string} */
export function exactMoney(amount) {
  if (amount < 0n) {
    return `-${exactMoney(-amount)}`;
  }
  const digits = amount.toString().padStart(DECIMALS + 1, "0");
  return `${digits.slice(0, -DECIMALS)}.${digits.slice(-DECIMALS)}`.replace(/0{1,4}$/, "");
}

/** A unit cost keeps its decimals: "1,250.125". @param {bigint} amount */
export const costText = (amount) => exactMoney(amount).replace(/^\d+/, number);

/** Rounded to cents: "122,517.33". @param {bigint} amount @returns {string} */
export const moneyText = (amount) =>
  amount < 0n ? `−${moneyText(-amount)}` : costText(((amount + CENT / 2n) / CENT) * CENT);

/** @param {bigint} amount @returns {import('../workbook.js').Cell} */
export const moneyCell = (amount) => ({ decimal: Number(exactMoney(amount)) });
