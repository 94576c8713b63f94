package io.millrace.cli.doctor;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.insight.verdict.BrokerChecks;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.system.Amounts;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks a data directory without a broker. */
record DirectoryChecks(Diagnosis diagnosis, Path directory, Consumer<String> progress) {
    private static final int FINDINGS_MAX = 10;

    void run() {
        if (!Files.isDirectory(directory)) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "'" + directory + "' is not a directory. Use the broker's --data or one of its log.dirs.");
        }
        diagnosis.check("permissions", this::permissions);
        diagnosis.check("disk", this::disk);
        diagnosis.check("logs", this::logs);
    }

    private String permissions() throws IOException {
        try (Stream<Path> files = Files.walk(directory.toRealPath(), 1)) {
            diagnosis.addForAny(
                    Level.ERROR,
                    "This user cannot write",
                    files.filter(file -> !file.endsWith("lost+found") && !Files.isWritable(file) && Files.exists(file)),
                    "Run this as the broker's user, or give the directory to that user with chown -R.");
        }
        for (String name : List.of("meta/cluster.key", "meta/broker.key")) {
            Path key = directory.resolve(name);
            if (Files.exists(key)
                    && key.getFileSystem().supportedFileAttributeViews().contains("posix")
                    && Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
                diagnosis.warning(
                        key + " is readable by all users. Anyone with it can join the cluster as a broker.",
                        "Run: chmod 600 " + key);
            }
        }
        return "The directory is writable, and no key is readable by all users.";
    }

    private String disk() throws IOException {
        FileStore volume = Files.getFileStore(directory);
        switch (volume.type()) {
            case "tmpfs", "ramfs", "overlay" ->
                diagnosis.warning(
                        "The directory is on " + volume.type()
                                + ", so the records end with a reboot or with the container.",
                        "Put it on a persistent volume.");
            case "nfs", "nfs4", "cifs", "smb3" ->
                diagnosis.warning(
                        "The directory is on " + volume.type() + ", where flushes are slow and locks can be lost.",
                        "Put it on a block device.");
            default -> {}
        }
        BrokerChecks.freeSpace(diagnosis, "The disk", volume.getUsableSpace(), volume.getTotalSpace());
        return Amounts.bytes((double) volume.getUsableSpace()) + " free on " + volume.type() + '.';
    }

    private String logs() throws IOException {
        if (!Files.isDirectory(directory.resolve("topics"))) {
            diagnosis.warning(
                    "No broker has used this directory: it has no directory 'topics'.",
                    "If you expected records here, check the path and that the disk is mounted.");
            return "";
        }
        progress.accept("Reading all logs");
        var extent = LogInspection.of(directory).verify(new LogInspection.CheckOptions(false, false), finding -> {
            if (diagnosis.count(Level.ERROR) < FINDINGS_MAX) {
                diagnosis.error(
                        finding.file() + ": " + finding.problem() + '.',
                        "After a crash, the next start repairs the end of a log. Otherwise restore the partition from a replica or backup. 'millrace log verify PATH' lists all damage.");
            }
        });
        return "No damage in " + extent.logs() + " logs with " + Amounts.bytes((double) extent.bytes()) + '.';
    }
}
