namespace Swim.Core.Workflows;

/// <summary>
/// Limits the work of reading a document beyond a single pass over it, so that a small document can't keep a node busy. The extra work
/// arises because <c>defaults</c> are read again for each task, and expressions are detected by looking ahead. It is measured in characters
/// examined. Any document whose compiled form is within the size limit costs far less than this budget.
/// </summary>
internal sealed class ReadingBudget
{
    private const long Max = 1L << 30;

    // Reading one character of a setting costs as much as examining this many characters.
    private const int SettingCostFactor = 16;
    private const int CharactersPerValue = 4;

    private long _spent;

    public bool IsExhausted => _spent > Max;

    public void Spend(long characters) => _spent += characters;

    /// <summary>Charges for reading a value of <c>defaults</c> for one more task.</summary>
    public void SpendOn(DocumentNode setting)
    {
        Spend(SettingCostFactor * (CharactersPerValue + (long)setting.Written.Length));
        foreach (var item in setting.Items) SpendOn(item);
        foreach (var member in setting.Members)
        {
            Spend(SettingCostFactor * (long)member.Name.Length);
            SpendOn(member.Value);
        }
    }
}
