import io.millrace.embedded.Millrace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Starts and stops one kind of test broker several times, and prints the start times and the memory with the first broker. */
public final class Startup {
    private static final int LATER_STARTS = 7;

    public static void main(String[] args) throws Exception {
        long[] millis = new long[1 + LATER_STARTS];
        long residentKb = 0;
        for (int round = 0; round < millis.length; round++) {
            long before = System.nanoTime();
            AutoCloseable broker = start(args[0]);
            millis[round] = (System.nanoTime() - before) / 1_000_000;
            if (round == 0) {
                residentKb = residentKb(ProcessHandle.current());
            }
            broker.close();
        }
        long median = LongStream.of(millis).skip(1).sorted().toArray()[LATER_STARTS / 2];
        System.out.printf(
                "%-18s first %5d ms, second %5d ms, median of later starts %5d ms, resident %4d MB%n",
                args[0], millis[0], millis[1], median, residentKb / 1024);
    }

    private static AutoCloseable start(String kind) {
        if (kind.equals("spring-kafka-test")) {
            var kafka = new EmbeddedKafkaKraftBroker(1, 1);
            kafka.afterPropertiesSet();
            return kafka::destroy;
        }
        return kind.equals("millrace") ? Millrace.start() : Millrace.builder().childProcess().start();
    }

    /** Includes child processes. */
    private static long residentKb(ProcessHandle process) throws Exception {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        long total = Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
        for (ProcessHandle child : process.children().toList()) {
            total += residentKb(child);
        }
        return total;
    }
}
