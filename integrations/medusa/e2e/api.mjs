/** What a merchant and a customer do, through Medusa's admin and store APIs. */
import { createHmac, randomUUID } from "node:crypto";
import { JWT_SECRET } from "./servers.mjs";

const PROVIDER = "pp_card_test";
const ADDRESS = { first_name: "A", last_name: "B", address_1: "1 Main St", city: "Berlin", country_code: "de" };

function adminToken() {
  const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const claims = { actor_id: "user_test", actor_type: "user", auth_identity_id: "authid_test" };
  const text = `${encode({ alg: "HS256", typ: "JWT" })}.${encode(claims)}`;
  return `${text}.${createHmac("sha256", JWT_SECRET).update(text).digest("base64url")}`;
}

export class Api {
  /** `store` is the result of `openStore`. */
  constructor(url, store = {}) {
    this.url = url;
    this.store = store;
  }

  /** Returns the status and the body. */
  async request(method, path, body) {
    const credentials = path.startsWith("/admin")
      ? { authorization: `Bearer ${adminToken()}` }
      : { "x-publishable-api-key": this.store.key };
    // The server may close an idle connection unnoticed while a case waits for a program.
    const headers = { "content-type": "application/json", connection: "close", ...credentials };
    const response = await fetch(this.url + path, { method, headers, body: JSON.stringify(body) });
    return { status: response.status, body: await response.json() };
  }

  async call(method, path, body) {
    const response = await this.request(method, path, body);
    if (response.status !== 200) {
      throw new Error(`${method} ${path}: ${response.status} ${response.body.message}`);
    }
    return response.body;
  }

  get = (path) => this.call("GET", path);
  post = (path, body = {}) => this.call("POST", path, body);

  /** Creates a region, a sales channel, two stock locations and a shipping option. */
  async openStore() {
    const { region } = await this.post("/admin/regions", {
      name: "Germany",
      currency_code: "eur",
      countries: ["de"],
      payment_providers: [PROVIDER],
    });
    const channel = (await this.post("/admin/sales-channels", { name: "Web" })).sales_channel.id;
    const { api_key: key } = await this.post("/admin/api-keys", { title: "Web", type: "publishable" });
    await this.post(`/admin/api-keys/${key.id}/sales-channels`, { add: [channel] });
    const locations = [];
    for (const name of ["Berlin", "Hamburg"]) {
      const { id } = (await this.post("/admin/stock-locations", { name })).stock_location;
      await this.post(`/admin/stock-locations/${id}/sales-channels`, { add: [channel] });
      await this.post(`/admin/stock-locations/${id}/fulfillment-providers`, { add: ["manual_manual"] });
      locations.push(id);
    }
    const sets = `/admin/stock-locations/${locations[0]}/fulfillment-sets?fields=*fulfillment_sets`;
    const [set] = (await this.post(sets, { name: "Post", type: "shipping" })).stock_location.fulfillment_sets;
    const { fulfillment_set: zoned } = await this.post(`/admin/fulfillment-sets/${set.id}/service-zones`, {
      name: "Germany",
      geo_zones: [{ type: "country", country_code: "de" }],
    });
    const profile = (await this.post("/admin/shipping-profiles", { name: "Box", type: "box" })).shipping_profile.id;
    const { shipping_option: shipping } = await this.post("/admin/shipping-options", {
      name: "Post",
      service_zone_id: zoned.service_zones[0].id,
      shipping_profile_id: profile,
      provider_id: "manual_manual",
      price_type: "flat",
      type: { label: "Post", description: "Post", code: "post" },
      prices: [{ currency_code: "eur", amount: 5 }],
    });
    this.store = { region: region.id, channel, key: key.token, locations, profile, shipping: shipping.id };
    return this.store;
  }

  /**
   * Creates a product whose variants share one inventory item. `stock` has a quantity for each location. `kit` lists
   * further inventory items that each variant needs.
   */
  async product(stock, { variants = 1, backorder = false, kit = [] } = {}) {
    const sku = `TEAPOT-${randomUUID().slice(0, 8)}`;
    const { inventory_item: item } = await this.post("/admin/inventory-items", {
      sku,
      location_levels: stock.map((units, index) => ({
        location_id: this.store.locations[index],
        stocked_quantity: units,
      })),
    });
    const colors = ["red", "blue"].slice(0, variants);
    const { product } = await this.post("/admin/products?fields=variants.id", {
      title: sku,
      status: "published",
      shipping_profile_id: this.store.profile,
      sales_channels: [{ id: this.store.channel }],
      options: [{ title: "Color", values: colors }],
      variants: colors.map((color) => ({
        title: color,
        options: { Color: color },
        manage_inventory: true,
        allow_backorder: backorder,
        inventory_items: [{ inventory_item_id: item.id, required_quantity: 1 }, ...kit],
        prices: [{ currency_code: "eur", amount: 10 }],
      })),
    });
    return { id: product.id, sku, item: item.id, variants: product.variants.map(({ id }) => id) };
  }

  /** Returns [stocked, reserved] for each location that has the product. */
  async levels({ item }) {
    const { inventory_levels: levels } = await this.get(`/admin/inventory-items/${item}/location-levels`);
    return this.store.locations
      .flatMap((id) => levels.filter((level) => level.location_id === id))
      .map((level) => [level.stocked_quantity, level.reserved_quantity]);
  }

  async reservations({ item }) {
    return (await this.get(`/admin/reservations?inventory_item_id=${item}`)).reservations;
  }

  /** Fills a cart with `quantity` of each variant, and prepares its payment. */
  async cart(product, quantity = 1, outcome = "accept") {
    const { cart } = await this.post("/store/carts?fields=id", {
      region_id: this.store.region,
      email: "customer@example.com",
      shipping_address: ADDRESS,
      items: product.variants.map((id) => ({ variant_id: id, quantity })),
    });
    await this.post(`/store/carts/${cart.id}/shipping-methods?fields=id`, { option_id: this.store.shipping });
    await this.pay(cart.id, outcome);
    return cart.id;
  }

  async pay(cart, outcome) {
    const { id } = (await this.post("/store/payment-collections", { cart_id: cart })).payment_collection;
    await this.post(`/store/payment-collections/${id}/payment-sessions`, { provider_id: PROVIDER, data: { outcome } });
  }

  /** Returns the status, and either `order` or the error's fields. */
  async complete(cart) {
    const { status, body } = await this.request("POST", `/store/carts/${cart}/complete?fields=id,items.id`, {});
    return { status, ...(body.error ?? body) };
  }

  /** Like `cart`, through a route of the test shop. */
  async quickCart(product, quantity) {
    const body = { store: this.store, product, quantity, address: ADDRESS, provider: PROVIDER };
    return (await this.post("/store/quick-carts", body)).id;
  }

  async buy(product, quantity = 1, cart = this.cart(product, quantity)) {
    const { order, message } = await this.complete(await cart);
    if (order === undefined) {
      throw new Error(`checkout failed: ${message}`);
    }
    return order;
  }

  /** Returns the id of the fulfillment. */
  async fulfill(order, quantity, fields = {}) {
    const path = `/admin/orders/${order.id}/fulfillments?fields=fulfillments.id`;
    const { fulfillments } = (await this.post(path, { items: [{ id: order.items[0].id, quantity }], ...fields })).order;
    return fulfillments
      .map(({ id }) => id)
      .sort()
      .at(-1);
  }

  async edit(order, quantity) {
    await this.post("/admin/order-edits", { order_id: order.id });
    await this.post(`/admin/order-edits/${order.id}/items/item/${order.items[0].id}`, { quantity });
    await this.post(`/admin/order-edits/${order.id}/request`);
    await this.post(`/admin/order-edits/${order.id}/confirm`);
  }

  cancelFulfillment = (order, id) => this.post(`/admin/orders/${order.id}/fulfillments/${id}/cancel?fields=id`);

  setStock({ item }, quantity, location = this.store.locations[0]) {
    return this.post(`/admin/inventory-items/${item}/location-levels/${location}`, { stocked_quantity: quantity });
  }

  ship(order, fulfillment, quantity) {
    const items = [{ id: order.items[0].id, quantity }];
    return this.post(`/admin/orders/${order.id}/fulfillments/${fulfillment}/shipments?fields=id`, { items });
  }

  async shipAndReturn(order, fulfillment, quantity) {
    await this.ship(order, fulfillment, quantity);
    await this.receiveReturn(order, quantity);
  }

  async receiveReturn(order, quantity, location = this.store.locations[0]) {
    const items = [{ id: order.items[0].id, quantity }];
    const created = await this.post("/admin/returns", { order_id: order.id, location_id: location });
    const path = `/admin/returns/${created.return.id}`;
    await this.post(`${path}/request-items`, { items });
    await this.post(`${path}/request`);
    await this.post(`${path}/receive`);
    await this.post(`${path}/receive-items`, { items });
    await this.post(`${path}/receive/confirm`);
  }
}
