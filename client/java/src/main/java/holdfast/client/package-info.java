/**
 * A client for Holdfast, with failover and idempotent retries. Start with {@link holdfast.client.HoldfastClient}. The
 * messages are in {@code holdfast.v1}.
 */
package holdfast.client;
