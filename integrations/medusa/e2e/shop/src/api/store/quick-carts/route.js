// Creates a cart that is ready for checkout. The store API takes four requests for that, and most of the day's time.
const { MedusaError } = require("@medusajs/framework/utils");

exports.POST = async ({ body, scope }, response) => {
  const { store, product, quantity, address, provider } = body;
  const [carts, payments] = [scope.resolve("cart"), scope.resolve("payment")];
  if (!(await scope.resolve("inventory").confirmInventory(product.item, store.locations, quantity))) {
    throw new MedusaError("not_allowed", "The variant does not have the required inventory");
  }
  const item = { title: product.sku, product_id: product.id, variant_id: product.variants[0], requires_shipping: true };
  const cart = await carts.createCarts({
    region_id: store.region,
    sales_channel_id: store.channel,
    currency_code: "eur",
    email: "customer@example.com",
    shipping_address: address,
    items: [{ ...item, quantity, unit_price: 10 }],
  });
  await carts.addShippingMethods([{ cart_id: cart.id, name: "Post", amount: 5, shipping_option_id: store.shipping }]);
  const total = { currency_code: "eur", amount: 10 * quantity + 5 };
  const { id } = await payments.createPaymentCollections(total);
  await scope.resolve("link").create({ cart: { cart_id: cart.id }, payment: { payment_collection_id: id } });
  await payments.createPaymentSession(id, { ...total, provider_id: provider, data: { outcome: "accept" } });
  response.json({ id: cart.id });
};
