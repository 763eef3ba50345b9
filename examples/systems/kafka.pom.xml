<!-- The jars of a Kafka broker, from Maven Central. docs/systems.md#kafka has the command. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dissent</groupId>
  <artifactId>kafka</artifactId>
  <version>1</version>
  <properties>
    <kafka.version>4.4.0</kafka.version>
    <mdep.stripVersion>true</mdep.stripVersion>
  </properties>
  <dependencies>
    <!-- Without a binding, the broker logs nothing. This one starts faster than Log4j.
         It comes first, so that Maven takes its release of the API. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
  </dependencies>
</project>
