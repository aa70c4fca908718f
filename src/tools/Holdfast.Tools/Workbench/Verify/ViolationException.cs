namespace Holdfast.Workbench.Verify;

/// <summary>Ends a scenario because of a broken rule. The <see cref="VerifyRunner"/> turns it into the verdict.</summary>
internal sealed class ViolationException(Violation violation) : Exception(violation.Details)
{
    public ViolationException(string rule, string details)
        : this(new Violation(null, rule, details))
    {
    }

    public Violation Violation { get; } = violation;
}
