package io.millrace.quorum.local;

import io.millrace.system.DurableFiles;
import io.millrace.system.PosixFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the files in the metadata directory, and creates or replaces them atomically. */
record MetadataDirectory(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataDirectory.class);
    private static final Pattern COMMANDS = Pattern.compile("commands-(\\d{20})\\.log");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot-(\\d{20})\\.image");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    /** A file with an image version in its name. */
    record VersionedFile(Path path, long version) {}

    /**
     * Creates the directory if absent, and makes it accessible to its owner only, because it contains password verifiers and keys. Flushes the
     * names in the directory before they are read: if an earlier process was killed, some may be in the page cache only.
     */
    static MetadataDirectory create(Path path) throws IOException {
        @Nullable Path dataDirectory = path.toAbsolutePath().getParent();
        if (dataDirectory != null) {
            DurableFiles.createDirectory(dataDirectory, PosixFiles.permissions(dataDirectory, "rwx------"));
        }
        DurableFiles.createDirectory(path);
        restrictToOwner(path);
        MetadataDirectory directory = new MetadataDirectory(path);
        directory.flush();
        return directory;
    }

    private static void restrictToOwner(Path path) throws IOException {
        PosixFileAttributeView attributes = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (attributes != null && !attributes.readAttributes().permissions().equals(OWNER_ONLY)) {
            try {
                attributes.setPermissions(OWNER_ONLY);
            } catch (IOException e) {
                LOG.warn(
                        "Other users may be able to read the password verifiers in {}: its permissions cannot be"
                                + " changed. Run as its owner: chmod 700 {}",
                        path,
                        path,
                        e);
            }
        }
    }

    Path commands(long baseVersion) {
        return path.resolve(String.format(Locale.ROOT, "commands-%020d.log", baseVersion));
    }

    Path snapshot(long version) {
        return path.resolve(String.format(Locale.ROOT, "snapshot-%020d.image", version));
    }

    Path identity() {
        return path.resolve("identity");
    }

    Path cluster() {
        return path.resolve("cluster");
    }

    Path lock() {
        return path.resolve("lock");
    }

    /** Oldest first. */
    List<VersionedFile> commandFiles() throws IOException {
        return versionedFiles(COMMANDS);
    }

    /** Oldest first. */
    List<VersionedFile> snapshots() throws IOException {
        return versionedFiles(SNAPSHOT);
    }

    /** The snapshots and command files of a stand-alone broker. */
    List<Path> localLog() throws IOException {
        return Stream.concat(snapshots().stream(), commandFiles().stream())
                .map(VersionedFile::path)
                .toList();
    }

    boolean hasMetadata() throws IOException {
        return Files.isDirectory(path)
                && (Files.exists(cluster()) || !localLog().isEmpty());
    }

    /** Deletes files that a crash left incomplete. */
    void deleteTemporaryFiles() throws IOException {
        for (Path file : files()) {
            if (file.toString().endsWith(DurableFiles.TEMPORARY)) {
                Files.delete(file);
            }
        }
    }

    /** Creates or replaces the file atomically, and returns when it is durable. */
    void replace(Path file, ByteBuffer contents) throws IOException {
        DurableFiles.write(file, contents);
    }

    /** Flushes the names in the directory. */
    void flush() throws IOException {
        DurableFiles.flush(path);
    }

    private List<VersionedFile> versionedFiles(Pattern name) throws IOException {
        return files().stream()
                .map(file -> name.matcher(String.valueOf(file.getFileName())))
                .filter(Matcher::matches)
                .map(match -> new VersionedFile(path.resolve(match.group()), Long.parseLong(match.group(1))))
                .sorted(Comparator.comparingLong(VersionedFile::version))
                .toList();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.toList();
        }
    }
}
