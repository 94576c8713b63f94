import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;

/**
 * Joins each order with the payments that follow within an hour, exactly once.
 *
 * <p>Create the topics orders, payments and paid-orders. Put flink-sql-connector-kafka into the lib folder of Flink 2.2, and run:
 * {@code java -cp "$FLINK_HOME/lib/*" PaidOrders.java 127.0.0.1:9092}
 */
public class PaidOrders {
    public static void main(String[] arguments) throws Exception {
        String kafka = "'connector' = 'kafka', 'format' = 'json', 'properties.bootstrap.servers' = '" + arguments[0] + "'";
        String source = kafka + ", 'scan.startup.mode' = 'earliest-offset', 'properties.isolation.level' = 'read_committed'";
        String time = "ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp', WATERMARK FOR ts AS ts - INTERVAL '10' SECOND";

        TableEnvironment flink = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
        flink.getConfig()
                .set("parallelism.default", "1")
                .set("rest.bind-address", "127.0.0.1")
                .set("jobmanager.bind-host", "127.0.0.1")
                .set("execution.checkpointing.interval", "1s"); // each checkpoint commits a transaction

        flink.executeSql("CREATE TABLE orders (id STRING, customer STRING, %s) WITH ('topic' = 'orders', %s)".formatted(time, source));
        flink.executeSql("CREATE TABLE payments (order_id STRING, cents BIGINT, %s) WITH ('topic' = 'payments', %s)".formatted(time, source));
        // Flink's default transaction timeout of an hour exceeds the broker's limit of 15 minutes.
        flink.executeSql("""
            CREATE TABLE paid_orders (id STRING, customer STRING, cents BIGINT) WITH ('topic' = 'paid-orders', %s,
              'sink.delivery-guarantee' = 'exactly-once',
              'sink.transactional-id-prefix' = 'paid-orders',
              'properties.transaction.timeout.ms' = '900000')""".formatted(kafka));
        flink.executeSql("""
            INSERT INTO paid_orders
            SELECT o.id, o.customer, p.cents
            FROM orders o JOIN payments p ON p.order_id = o.id AND p.ts BETWEEN o.ts AND o.ts + INTERVAL '1' HOUR""").await();
    }
}
