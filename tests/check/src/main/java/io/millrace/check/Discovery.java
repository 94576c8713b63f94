package io.millrace.check;

import io.millrace.check.TestClass.Method;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.engine.support.hierarchical.ExclusiveResource;
import org.junit.platform.engine.support.hierarchical.Node;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Finds the scripts, and lets JUnit find the tests of a module. That loads the classes in this JVM, but does not initialise them. */
final class Discovery {
    private Discovery() {}

    static List<TestClass> scripts(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(TestClass.SCRIPTS))) {
            return files.sorted()
                    .map(file -> TestClass.script(file.getFileName().toString()))
                    .toList();
        }
    }

    /** Returns those of the classes that have tests, whatever their names are. */
    static List<TestClass> tests(TestModule module, List<TestClass> candidates) throws IOException {
        var urls = new ArrayList<URL>();
        for (Path entry : module.classPath()) {
            urls.add(entry.toUri().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), original)) {
            thread.setContextClassLoader(loader);
            return tests(module.name(), candidates.stream().map(TestClass::name).toList());
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    static List<TestClass> tests(String module, List<String> classNames) {
        Map<String, List<Method>> methods = new LinkedHashMap<>();
        // Only a filter sees the descriptors, which have the resource locks.
        PostDiscoveryFilter collector = descriptor -> {
            if (descriptor.getSource().orElse(null) instanceof MethodSource source) {
                String topLevelClass =
                        descriptor.getUniqueId().getSegments().get(1).getValue();
                methods.computeIfAbsent(topLevelClass, _ -> new ArrayList<>()).add(method(descriptor, source));
            }
            return FilterResult.included("listed");
        };
        LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(classNames.stream()
                                .map(DiscoverySelectors::selectClass)
                                .toList())
                        .filters(collector)
                        .configurationParameter(Worker.PARALLEL_EXECUTION, "false")
                        .build());
        return methods.entrySet().stream()
                .map(each -> new TestClass(module, each.getKey(), each.getValue()))
                .toList();
    }

    private static Method method(TestDescriptor descriptor, MethodSource source) {
        var locks = Stream.concat(Stream.of(descriptor), descriptor.getAncestors().stream())
                .flatMap(each -> each instanceof Node<?> node ? node.getExclusiveResources().stream() : Stream.empty())
                .map(ExclusiveResource::getKey)
                .collect(Collectors.toSet());
        var tags = descriptor.getTags().stream().map(TestTag::getName).collect(Collectors.toSet());
        return new Method(descriptor.getUniqueId().toString(), source.getMethodName(), tags, locks);
    }
}
