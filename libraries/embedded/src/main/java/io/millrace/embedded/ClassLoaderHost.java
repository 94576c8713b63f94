package io.millrace.embedded;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs brokers in this JVM, with a class loader that sees only the JDK and Millrace's own jars. Safe for any thread. */
final class ClassLoaderHost implements BrokerHost {
    private final ClassLoader loader;

    ClassLoaderHost(List<Path> jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        loader = new URLClassLoader("millrace", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        loader.setDefaultAssertionStatus(false);
    }

    @Override
    public String exchange(String request) {
        // Kafka's classes find plug-ins with the context class loader. The broker's threads inherit it.
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return String.valueOf(loader.loadClass(MAIN_CLASS)
                    .getMethod("execute", String.class)
                    .invoke(null, request));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Millrace cannot run in this JVM. Try Millrace.builder().childProcess()", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
