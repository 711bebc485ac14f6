import { migrationClass } from "../medusa/framework";
import { CREATE_TABLES, DROP_TABLES } from "../stock/schema";

export class Migration20261226000000Holdfast extends migrationClass() {
  up(): void {
    for (const statement of CREATE_TABLES) {
      this.addSql(statement);
    }
  }

  down(): void {
    this.addSql(DROP_TABLES);
  }
}
