package sample;

import jakarta.annotation.PostConstruct;
import java.util.concurrent.ExecutionException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/** Stores {@code orders} in a table, and relays its rows to {@code out}. */
@SpringBootApplication
@EnableScheduling
public class Outbox {
  public static void main(String[] arguments) {
    SpringApplication.run(Outbox.class, arguments);
  }

  /** With {@code --bug=true}, it marks a row before it sends it. */
  @Service
  public static class Orders {
    @Autowired JdbcTemplate database;
    @Autowired TransactionTemplate transactions;
    @Autowired KafkaTemplate<String, String> kafka;

    @Value("${bug:false}")
    boolean hasBug;

    @Value("${sync:true}")
    boolean syncs;

    @PostConstruct
    void create() {
      database.execute("create table if not exists outbox(id varchar primary key, sent boolean)");
    }

    /** Stores an order as a row that is not marked. */
    @KafkaListener(topics = "orders", groupId = "outbox", properties = "auto.offset.reset=earliest")
    public void store(String order) {
      try {
        transactions.executeWithoutResult(
            status -> database.update("merge into outbox values(?, false)", order));
        // H2 does not sync at a commit, so a power loss could drop a row whose offset is committed.
        if (syncs) {
          database.execute("checkpoint sync");
        }
      } catch (DataAccessException | TransactionException failure) {
        halt(failure);
      }
    }

    /** Sends the rows that are not marked. */
    @Scheduled(fixedDelay = 500)
    public void relay() throws InterruptedException, ExecutionException {
      String unsent = "select id from outbox where not sent";
      try {
        for (String order : database.queryForList(unsent, String.class)) {
          if (hasBug) {
            mark(order);
          }
          kafka.send("out", order, order).get();
          mark(order);
        }
      } catch (DataAccessException failure) {
        halt(failure);
      }
    }

    /**
     * Ends the process, so that it is restarted. H2 stays closed after a failed write, and Spring's
     * default error handler would skip each record after ten attempts.
     */
    private static void halt(RuntimeException failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }

    private void mark(String order) {
      database.update("update outbox set sent = true where id = ?", order);
    }
  }
}
