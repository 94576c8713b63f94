package io.millrace.remote.store;

import io.millrace.system.BulkInputStream;
import io.millrace.system.PosixFiles;
import io.millrace.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store in a directory, which several brokers can share. An object is the file whose path is its key.
 *
 * <p>An object is written in {@code .incoming} below the first part of its key, flushed, and renamed. Later writes delete the files that
 * a crash has left there. Names that start with a dot are no objects.
 */
public final class DirectoryObjectStore implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryObjectStore.class);
    private static final String INCOMING = ".incoming";
    private static final long ABANDONED_AFTER_MS = Duration.ofHours(6).toMillis();
    private static final int PAGE_ENTRIES = 10_000;
    private static final int COPY_BYTES = 128 << 10;
    /** One flush of a whole segment would delay the flushes of producers on the same disk. */
    private static final int FLUSH_BYTES = 8 << 20;

    private static final int RENAME_ATTEMPTS = 20;

    private final Path root;
    private final String url;
    private final int pageEntries;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** The first write creates the directory. */
    public DirectoryObjectStore(Path root) {
        this(root, PAGE_ENTRIES);
    }

    DirectoryObjectStore(Path root, int pageEntries) {
        this.root = root.toAbsolutePath().normalize();
        this.url = this.root.toUri().toString().replaceFirst("/$", "");
        this.pageEntries = pageEntries;
    }

    @Override
    public String url() {
        return url;
    }

    @Override
    public void put(String key, long sizeInBytes, Content content) throws IOException {
        Path target = file(key);
        Path incoming = root.resolve(key.substring(0, key.indexOf('/') + 1) + INCOMING);
        Path temporary = incoming.resolve(UUID.randomUUID().toString());
        try {
            createRoot();
            Files.createDirectories(incoming, PrivateFiles.directory(incoming));
            closeToOthers(parent(incoming));
            deleteAbandoned(incoming);
            try {
                write(temporary, sizeInBytes, content);
                rename(temporary, target);
            } finally {
                Files.deleteIfExists(temporary);
            }
            flushParents(target);
        } catch (IOException e) {
            throw failure("write " + key + " to", e);
        }
    }

    private void createRoot() throws IOException {
        Path existing = root;
        while (!Files.exists(existing)) {
            existing = parent(existing);
        }
        Files.createDirectories(root, PrivateFiles.directory(root));
        for (Path created = root; !created.equals(existing); created = parent(created)) {
            PosixFiles.flush(parent(created));
        }
    }

    /**
     * Closes the folder of a cluster that an earlier release has created. An existing root can have other uses, and stays as it is. A failure
     * does not stop the upload: network file systems can have fixed permissions, or another broker's user owns the folder.
     */
    private void closeToOthers(Path folder) {
        try {
            if (!folder.equals(root)) {
                PrivateFiles.closeToOthers(folder);
            }
        } catch (IOException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "Other users may be able to read {}: {}. Run as its owner: chmod o= {}",
                        folder,
                        e.toString(),
                        folder);
            }
        }
    }

    private static void deleteAbandoned(Path incoming) throws IOException {
        long limitMs = System.currentTimeMillis() - ABANDONED_AFTER_MS;
        for (var file : entries(incoming, _ -> true).entrySet()) {
            if (file.getValue().lastModifiedTime().toMillis() < limitMs) {
                Files.deleteIfExists(incoming.resolve(file.getKey()));
            }
        }
    }

    private static void write(Path file, long sizeInBytes, Content content) throws IOException {
        try (InputStream in = content.open();
                FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            byte[] bytes = new byte[Math.clamp(sizeInBytes, 1, COPY_BYTES)];
            long written = 0;
            long flushed = 0;
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                for (ByteBuffer buffer = ByteBuffer.wrap(bytes, 0, count); buffer.hasRemaining(); ) {
                    written += out.write(buffer);
                }
                if (written - flushed >= FLUSH_BYTES) {
                    out.force(false);
                    flushed = written;
                }
            }
            if (written != sizeInBytes) {
                throw new IOException("the content has " + written + " bytes instead of " + sizeInBytes);
            }
            out.force(true);
        }
    }

    /** Retries, because a deletion can remove the new directory while it is empty. */
    private static void rename(Path temporary, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.createDirectories(parent(target));
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException | FileAlreadyExistsException e) {
                if (attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Flushes all levels: another writer may have created one of them, and not flushed it yet. */
    private void flushParents(Path file) throws IOException {
        for (Path child = file; !child.equals(root); child = parent(child)) {
            PosixFiles.flush(parent(child));
        }
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        Path file = file(key);
        try {
            return new FileRange(FileChannel.open(file, StandardOpenOption.READ), position, length);
        } catch (NoSuchFileException e) {
            throw new MissingObjectException(url, key);
        } catch (IOException e) {
            throw failure("read " + key + " from", e);
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        Set<Path> directories = new LinkedHashSet<>();
        try {
            for (String key : keys) {
                Path file = file(key);
                Files.deleteIfExists(file);
                directories.add(parent(file));
            }
            for (Path directory : directories) {
                deleteIfEmpty(directory);
            }
        } catch (IOException e) {
            throw failure("delete objects in", e);
        }
    }

    /** Deletes a directory and its parents as far as they are empty, and flushes the first one that stays. */
    private void deleteIfEmpty(Path directory) throws IOException {
        Path remaining = directory;
        try {
            while (!remaining.equals(root)) {
                Files.deleteIfExists(remaining);
                remaining = parent(remaining);
            }
        } catch (DirectoryNotEmptyException e) {
            flushIfPresent(remaining);
            return;
        }
        flushIfPresent(root);
    }

    private static void flushIfPresent(Path directory) throws IOException {
        try {
            PosixFiles.flush(directory);
        } catch (NoSuchFileException e) {
            // Another deletion has removed it, and flushes its parent.
        }
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        List<Listed> page = new ArrayList<>();
        try {
            collect(folderOf(prefix), prefix, after, pageEntries, page);
        } catch (IOException e) {
            throw failure("list the objects in", e);
        }
        return page;
    }

    /** Adds the objects below a folder to a page, in the order of their keys. */
    private void collect(String folder, String prefix, String after, int limit, List<Listed> page) throws IOException {
        Predicate<String> wanted = name -> isWanted(folder, name, prefix)
                && ((folder + name).compareTo(after) > 0 || after.startsWith(folder + name));
        for (var entry : entries(root.resolve(folder), wanted).entrySet()) {
            String key = folder + entry.getKey();
            BasicFileAttributes file = entry.getValue();
            if (page.size() >= limit) {
                return;
            } else if (file.isDirectory()) {
                collect(key, prefix, after, limit, page);
            } else if (key.compareTo(after) > 0) {
                page.add(new Listed(key, file.size(), file.lastModifiedTime().toMillis()));
            }
        }
    }

    @Override
    public List<String> folders(String prefix) throws IOException {
        String folder = folderOf(prefix);
        List<String> names = new ArrayList<>();
        try {
            for (Map.Entry<String, BasicFileAttributes> entry : entries(
                            root.resolve(folder), name -> isWanted(folder, name, prefix))
                    .entrySet()) {
                String key = folder + entry.getKey();
                if (entry.getValue().isDirectory() && hasObjects(key)) {
                    names.add(key.substring(prefix.length(), key.length() - 1));
                }
            }
        } catch (IOException e) {
            throw failure("list the objects in", e);
        }
        return names;
    }

    private boolean hasObjects(String folder) throws IOException {
        List<Listed> first = new ArrayList<>();
        collect(folder, folder, "", 1, first);
        return !first.isEmpty();
    }

    /** The top directory of a mounted file system has {@code lost+found}, which only root can read. */
    private static boolean isWanted(String folder, String name, String prefix) {
        return !name.startsWith(".") && !name.equals("lost+found") && (folder + name).startsWith(prefix);
    }

    /** Returns the entries of a directory by name. Names of directories end with a slash, so that they sort like keys. */
    private static NavigableMap<String, BasicFileAttributes> entries(Path directory, Predicate<String> wanted)
            throws IOException {
        NavigableMap<String, BasicFileAttributes> entries = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (wanted.test(name)) {
                    attributes(file).ifPresent(found -> entries.put(found.isDirectory() ? name + '/' : name, found));
                }
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            return new TreeMap<>();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return entries;
    }

    /** Returns empty for a file that has just been deleted. */
    private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns a prefix up to and including its last slash. */
    private String folderOf(String prefix) throws IOException {
        String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        if (!folder.isEmpty()) {
            ObjectKeys.requireValid(url, folder.substring(0, folder.length() - 1));
        }
        return folder;
    }

    private Path file(String key) throws IOException {
        return root.resolve(ObjectKeys.requireValid(url, key));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private IOException failure(String action, IOException cause) {
        String reason = switch (cause) {
            case AccessDeniedException e ->
                "no permission for " + e.getFile() + ". Let the user " + System.getProperty("user.name")
                        + " read and write the directory";
            case FileAlreadyExistsException e -> e.getFile() + " is not a directory";
            case NoSuchFileException e -> e.getFile() + " does not exist";
            default -> Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        };
        return new IOException("Cannot " + action + ' ' + url + ": " + reason, cause);
    }

    @Override
    public void close() {}

    /** A range of a file. Closes the file with the stream. */
    private static final class FileRange extends BulkInputStream {
        private final FileChannel file;
        private long position;
        private long remaining;

        FileRange(FileChannel file, long position, long length) {
            this.file = file;
            this.position = position;
            this.remaining = length;
        }

        /** Reads in pieces: the JDK keeps a direct buffer for each thread, as large as its largest read. */
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0 || remaining <= 0) {
                return length == 0 ? 0 : -1;
            }
            int wanted = (int) Math.min(remaining, Math.min(length, COPY_BYTES));
            int count = file.read(ByteBuffer.wrap(bytes, offset, wanted), position);
            if (count > 0) {
                position += count;
                remaining -= count;
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
