public class Mailer;
