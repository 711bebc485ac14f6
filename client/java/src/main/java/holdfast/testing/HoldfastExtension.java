package holdfast.testing;

import holdfast.client.HoldfastClient;
import holdfast.client.LedgerClient;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.util.Set;

/**
 * A JUnit Jupiter extension that gives each test its own empty node. A test and its BeforeEach and
 * AfterEach methods may have parameters of the types {@link HoldfastClient}, {@link LedgerClient}
 * and {@link TestNode}. A test without any starts no node.
 */
public final class HoldfastExtension implements ParameterResolver, AfterEachCallback {
    private static final Set<Class<?>> TYPES =
            Set.of(HoldfastClient.class, LedgerClient.class, TestNode.class);

    /** Creates the extension. JUnit calls this. */
    public HoldfastExtension() {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return TYPES.contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (context.getTestMethod().isEmpty()) {
            throw new ParameterResolutionException(
                    "each test has its own node; to share one, call TestNode.start()");
        }
        TestNode node = store(context).get(TestNode.class, TestNode.class);
        if (node == null) {
            node = TestNode.start();
            store(context).put(TestNode.class, node);
        }
        return parameter.getParameter().getType() == TestNode.class ? node : node.client();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestNode node = store(context).remove(TestNode.class, TestNode.class);
        if (node != null) {
            node.close();
        }
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(HoldfastExtension.class));
    }
}
