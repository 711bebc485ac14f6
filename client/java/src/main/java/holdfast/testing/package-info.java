/** A throwaway Holdfast node for tests. */
package holdfast.testing;
