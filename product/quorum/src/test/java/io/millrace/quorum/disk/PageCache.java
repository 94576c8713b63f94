package io.millrace.quorum.disk;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the page cache of the operating system, to show which files a power loss leaves in a directory. Code under test uses {@link #path}.
 *
 * <p>Files that are in the directory at the start count as those of a killed process. It had flushed the files that it writes at once, but not
 * their names, and not the logs that it appends to.
 */
public final class PageCache {
    /** Logs, of which nothing counts as flushed at the start. */
    private static final Pattern LOGS = Pattern.compile("commands-.*|log_.*");

    private final Path root;
    private final CachedFileSystem fileSystem = new CachedFileSystem(this);
    /** Flushed contents by file key. */
    private final Map<Object, byte[]> contents = new ConcurrentHashMap<>();
    /** Flushed names by file key of the directory. */
    private final Map<Object, Map<String, Entry>> names = new ConcurrentHashMap<>();

    /** An entry of a directory. Refers to a file by its key, because the file may be renamed later. */
    private record Entry(Object fileKey, boolean isDirectory) {}

    public PageCache(Path root) throws IOException {
        this.root = root;
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!LOGS.matcher(String.valueOf(file.getFileName())).matches()) {
                    flushed(file);
                }
            }
        }
    }

    /** The directory, as a path that uses this page cache. */
    public Path path() {
        return wrap(root);
    }

    /** Copies the files that a power loss would leave now. */
    public void losePower(Path target) throws IOException {
        copy(key(root), target);
    }

    private void copy(Object directory, Path target) throws IOException {
        Files.createDirectories(target);
        for (Map.Entry<String, Entry> named :
                names.getOrDefault(directory, Map.of()).entrySet()) {
            Path to = target.resolve(named.getKey());
            Entry entry = named.getValue();
            if (entry.isDirectory) {
                copy(entry.fileKey, to);
            } else {
                Files.write(to, contents.getOrDefault(entry.fileKey, new byte[0]));
            }
        }
    }

    void flushed(Path real) throws IOException {
        if (!real.startsWith(root)) {
            return; // the parent is not simulated, and other processes change it
        }
        if (!Files.isDirectory(real)) {
            contents.put(key(real), Files.readAllBytes(real));
            return;
        }
        Map<String, Entry> entries = new HashMap<>();
        try (Stream<Path> all = Files.list(real)) {
            for (Path each : all.toList()) {
                entries.put(String.valueOf(each.getFileName()), new Entry(key(each), Files.isDirectory(each)));
            }
        }
        names.put(key(real), entries);
    }

    /** A new file may have the key of a deleted one. */
    void created(Path real) throws IOException {
        contents.remove(key(real));
        names.remove(key(real));
    }

    private static Object key(Path real) throws IOException {
        return Objects.requireNonNull(
                Files.readAttributes(real, BasicFileAttributes.class).fileKey());
    }

    Path wrap(Path real) {
        return (Path) Proxy.newProxyInstance(
                PageCache.class.getClassLoader(), new Class<?>[] {CachedPath.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getFileSystem")) {
                        return fileSystem;
                    }
                    return method.getDeclaringClass().equals(CachedPath.class) ? real : call(real, method, arguments);
                });
    }

    private @Nullable Object call(Path real, Method method, Object @Nullable [] arguments) throws Throwable {
        Object[] unwrapped = arguments == null
                ? new Object[0]
                : Stream.of(arguments)
                        .map(each -> each instanceof Path path ? unwrap(path) : each)
                        .toArray();
        try {
            Object result = method.invoke(real, unwrapped);
            return result instanceof Path path ? wrap(path) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    static Path unwrap(Path path) {
        return path instanceof CachedPath cached ? cached.real() : path;
    }

    /** A path whose operations go through the page cache. */
    interface CachedPath extends Path {
        Path real();
    }

    List<Path> roots() {
        return List.of(wrap(root.getRoot()));
    }
}
