import { migrationClass } from "../medusa/framework";
import { ADD_FULFILLMENTS, DROP_FULFILLMENTS } from "../stock/schema";

export class Migration20261229000000Holdfast extends migrationClass() {
  up(): void {
    for (const statement of ADD_FULFILLMENTS) {
      this.addSql(statement);
    }
  }

  down(): void {
    for (const statement of DROP_FULFILLMENTS) {
      this.addSql(statement);
    }
  }
}
