import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.namesrv.NamesrvStartup;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * A shop that talks to RocketMQ by its makers' own client. rocketmq.py tells it what to do, a line for each:
 *
 * <pre>
 * send TOPIC TAG KEY BODY NAME=VALUE...
 * batch TOPIC TAG BODY...
 * read READER TOPIC                         from the topic's beginning on, each message as
 *                                           "message READER TAG BODY NAME=VALUE..."
 * deleted TOPIC                             answered by "done NUMBER": the messages that retention has deleted
 * put BROKER TOPIC TAG BODY                 sends to the first queue on that broker
 * brokers TOPIC                             answered by "done NAME,NAME...": the broker of each writable queue
 * admin COMMAND ARGUMENT...                 runs mqadmin
 * close READER
 * </pre>
 *
 * Words are separated by tabs; a body and a value are in base64. A line is answered by "done" or "failed WHY".
 *
 * <p>The name server runs in this process, too: that saves the start of another one.
 */
public final class RocketShop {
    private static final Map<String, DefaultLitePullConsumer> READERS = new HashMap<>();
    private static final PrintStream ANSWERS = System.out;

    private RocketShop() {}

    private static String pack(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] unpack(String text) {
        return Base64.getDecoder().decode(text);
    }

    private static synchronized void say(String... words) {
        ANSWERS.println(String.join("\t", words));
        ANSWERS.flush();
    }

    private static void send(DefaultMQProducer producer, String[] words) throws Exception {
        Message message = new Message(words[1], words[2], words[3], unpack(words[4]));
        for (int i = 5; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            message.putUserProperty(pair[0], new String(unpack(pair[1]), StandardCharsets.UTF_8));
        }
        producer.send(message, (queues, sent, key) -> queues.get(Math.floorMod(key.hashCode(), queues.size())), words[3]);
    }

    private static void sendBatch(DefaultMQProducer producer, String[] words) throws Exception {
        List<Message> messages = new ArrayList<>();
        for (int i = 3; i < words.length; i++) {
            messages.add(new Message(words[1], words[2], unpack(words[i])));
        }
        producer.send(messages);
    }

    @SuppressWarnings("deprecation") // the replacement is in the admin tools
    private static long countDeleted(DefaultMQProducer producer, String topic) throws Exception {
        long count = 0;
        for (MessageQueue queue : producer.fetchPublishMessageQueues(topic)) {
            count += producer.minOffset(queue);
        }
        return count;
    }

    private static String listBrokers(DefaultMQProducer producer, String topic) throws Exception {
        try {
            return String.join(",", producer.fetchPublishMessageQueues(topic).stream().map(MessageQueue::getBrokerName).toList());
        } catch (MQClientException error) {
            if (error.getCause() instanceof MQClientException cause && cause.getResponseCode() == ResponseCode.TOPIC_NOT_EXIST) {
                return "";
            }
            throw error;
        }
    }

    private static void read(String names, String reader, String topic) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("shop-" + reader);
        consumer.setNamesrvAddr(names);
        consumer.setInstanceName(reader);
        consumer.setAutoCommit(false);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPullBatchSize(32);
        consumer.start();
        try {
            consumer.assign(consumer.fetchMessageQueues(topic));
        } catch (Exception error) {
            consumer.shutdown();
            throw error;
        }
        READERS.put(reader, consumer);
        Thread thread = new Thread(() -> {
            while (consumer.isRunning()) {
                for (MessageExt message : consumer.poll(100)) {
                    List<String> words = new ArrayList<>(List.of("message", reader, String.valueOf(message.getTags()), pack(message.getBody())));
                    for (Map.Entry<String, String> each : message.getProperties().entrySet()) {
                        words.add(each.getKey() + "=" + pack(each.getValue().getBytes(StandardCharsets.UTF_8)));
                    }
                    say(words.toArray(new String[0]));
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** With the name server's address, the file of its settings, and the milliseconds after which a broker hangs. */
    public static void main(String[] arguments) throws Exception {
        System.setOut(System.err); // mqadmin's output goes to the log
        NamesrvStartup.main0(new String[] {"-c", arguments[1]});
        DefaultMQProducer producer = new DefaultMQProducer("shop");
        producer.setNamesrvAddr(arguments[0]);
        producer.setRetryTimesWhenSendFailed(5);
        producer.setSendMsgTimeout(Integer.parseInt(arguments[2]));
        producer.start();
        say("ready");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split("\t", -1);
            try {
                String answer = "";
                switch (words[0]) {
                    case "send" -> send(producer, words);
                    case "batch" -> sendBatch(producer, words);
                    case "read" -> read(arguments[0], words[1], words[2]);
                    case "deleted" -> answer = String.valueOf(countDeleted(producer, words[1]));
                    case "put" -> producer.send(new Message(words[2], words[3], unpack(words[4])), new MessageQueue(words[2], words[1], 0));
                    case "brokers" -> answer = listBrokers(producer, words[1]);
                    case "admin" -> MQAdminStartup.main0(Arrays.copyOfRange(words, 1, words.length), null);
                    default -> READERS.remove(words[1]).shutdown();
                }
                say("done", answer);
            } catch (Exception error) {
                say("failed", String.valueOf(error).replaceAll("\\s+", " "));
            }
        }
        System.exit(0);
    }
}
