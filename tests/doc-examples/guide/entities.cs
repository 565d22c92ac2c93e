partial class Example
{
    SwimEntity account;
    bool isPaid;
}

public abstract class Payouts
{
    public abstract void Send(decimal amount);
}
