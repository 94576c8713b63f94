package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the archive and the Debian package in a throwaway system without Java. */
class InstallationTest {
    private static final String UNPACK =
            "tar xf /packages/*.tar.gz -C /tmp; ln -sf /tmp/millrace-*/bin/millrace /usr/bin";
    private static final String INSTALL = "apt install -y /packages/*.deb";

    /** Installs the package with a lower version, and with a jar that the upgrade has to remove. */
    private static final String INSTALL_OLDER = """
        cd /tmp
        dpkg-deb --raw-extract /packages/*.deb older
        sed -i 's/^Version: .*/&~older/' older/DEBIAN/control
        cp older/usr/lib/millrace/lib/{slf4j-api-*,zz-obsolete}.jar
        dpkg-deb -Znone --build older
        apt install -y ./older.deb
        rm -r older older.deb
        """;

    private static final String NOTIFY_SOCKET = """
        umask 0; exec python3 -u -c '
        import socket
        notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        notify.bind("/run/notify")
        print("listening")
        while True: print(notify.recv(100))'
        """;

    /** Runs the unit's command as the unit's user. */
    private static final String SERVICE = """
        setting() { sed -n "s/^$1=//p" /etc/systemd/system/multi-user.target.wants/millrace.service; }
        NOTIFY_SOCKET=/run/notify exec setpriv --reuid $(setting User) --regid $(setting Group) --clear-groups $(setting ExecStart)
        """;

    private static final String WORKER = """
        setting() { sed -n "s/^$1=//p" /usr/lib/systemd/system/millrace-connect.service; }
        exec setpriv --reuid $(setting User) --regid $(setting Group) --clear-groups $(setting ExecStart)
        """;

    private final Path root;
    private final Path disk;

    @AutoClose
    private final ChildProcess system;

    InstallationTest(@TempDir Path root, @TempDir Path disk) throws IOException {
        this.root = root;
        this.disk = disk;
        system = new ChildProcess(List.of(
                "src/test/sh/run-system", root.toString(), BuiltPackages.DIRECTORY.toString(), disk.toString()));
        system.awaitOutput("ready\n");
    }

    @Test
    void archiveRunsWithItsOwnRuntimeAndAotCache() throws Exception {
        assertThat(Files.size(BuiltPackages.endingWith(".tar.gz"))).isLessThan(230_000_000);
        run(UNPACK);
        run("test -s /tmp/millrace-*/licenses/netty.txt");

        try (var broker = start("exec millrace start")) {
            broker.awaitOutput("Console: http");

            assertThat(run(ImageTest.FIRST_RECORD)).contains("hello\n");
            assertThat(run("millrace sql 'SELECT upper(value) FROM greetings'")).contains("HELLO\n");
            assertThat(broker.terminate()).doesNotContain("preparing fast starts");
        }
    }

    /** Preallocation needs a native library, and Java modules that the runtime may lack. */
    @Test
    void archivePreallocatesSegments() throws Exception {
        assumeTrue(
                Set.of("ext4", "xfs").contains(Files.getFileStore(disk).type()),
                "the temporary directory is on ext4 or XFS");
        run(UNPACK);
        Path segment = disk.resolve("topics/busy-0/00000000000000000000.log");

        try (var broker = start("exec millrace start --data /disk")) {
            broker.awaitOutput("is ready");
            var producedBytes = new AtomicLong();
            await("a file that is larger than its records")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> {
                        run("head -c 3000000 /dev/zero | base64 -w 50000 | kcat -b 127.0.0.1 -P -t busy -p 0"
                                + " -X batch.num.messages=1 -X max.in.flight=1"); // large writes are not preallocated
                        return Files.size(segment) > 2 * producedBytes.addAndGet(4_000_000);
                    });
            broker.terminate();
        }
    }

    @Test
    void debianPackageKeepsDataAndConfigurationThroughUpgradeAndRemoval() throws Exception {
        run(INSTALL_OLDER);
        run("test -s /usr/lib/millrace/licenses/netty.txt");
        assertThat(run("systemd-analyze verify millrace.service")).doesNotContain("millrace.service");
        try (var systemd = start(NOTIFY_SOCKET)) {
            systemd.awaitOutput("listening");
            try (var service = start(SERVICE)) {
                service.awaitOutput("is ready");
                systemd.awaitOutput("READY=1");
                assertThat(run(ImageTest.FIRST_RECORD)).contains("hello\n");
                assertThat(service.terminate()).doesNotContain("preparing fast starts");
            }

            run("echo num.partitions=7 >>/etc/millrace/millrace.properties; " + INSTALL);
            run("test ! -e /usr/lib/millrace/lib/zz-obsolete.jar");
            run("apt remove -y millrace; test ! -e /usr/lib/millrace; " + INSTALL);

            try (var service = start(SERVICE)) {
                service.awaitOutput("is ready");
                assertThat(run("kcat -b 127.0.0.1 -C -t greetings -e -m 60")).contains("hello\n");
                assertThat(run("cat /etc/millrace/millrace.properties")).contains("num.partitions=7");
                service.terminate();
            }
        }
        run("apt purge -y millrace; test ! -e /etc/millrace; test -d /var/lib/millrace/topics/greetings-0");
    }

    @Test
    void debianPackageRunsAQueryInAWorkerThatCannotReadTheBrokersData() throws Exception {
        run(INSTALL);
        assertThat(run("systemd-analyze verify millrace-connect.service")).doesNotContain("millrace-connect.service");
        try (var systemd = start(NOTIFY_SOCKET)) {
            systemd.awaitOutput("listening");
            try (var service = start(SERVICE)) {
                service.awaitOutput("is ready");
                run(ImageTest.FIRST_RECORD);
                run("test -d /var/lib/millrace/meta; ! runuser -u millrace-connect ls /var/lib/millrace/meta");
                try (var worker = start(WORKER)) {
                    worker.awaitOutput("has joined the group");

                    run("millrace topic create loud");
                    run("millrace sql 'SELECT upper(value) AS loud FROM greetings' --into loud --group loud --submit");

                    assertThat(run("kcat -b 127.0.0.1 -C -t loud -c 1 -m 60")).contains("HELLO");
                    worker.terminate();
                }
            }
        }
    }

    private String run(String script) throws Exception {
        return start(script).finish();
    }

    /** With AOTMode=on the JVM fails if it cannot use its cache. */
    private ChildProcess start(String script) throws IOException {
        return ChildProcess.enter(
                system.forked().pid(),
                List.of(
                        "--mount",
                        "--net",
                        "--ipc",
                        "--pid",
                        "chroot",
                        root.toString(),
                        "env",
                        "PATH=/usr/bin:/usr/sbin",
                        "MILLRACE_JAVA_OPTS=-XX:AOTMode=on"),
                script);
    }
}
