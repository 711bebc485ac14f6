import { migrationClass } from "../medusa/framework";
import { ADD_IDENTITY, DROP_IDENTITY } from "../stock/schema";

export class Migration20270105000000Holdfast extends migrationClass() {
  up(): void {
    this.addSql(ADD_IDENTITY);
  }

  down(): void {
    this.addSql(DROP_IDENTITY);
  }
}
