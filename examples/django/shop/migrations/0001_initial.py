"""Creates the table of visits."""
# mypy: disable-error-code="import, misc"
from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True
    operations = [migrations.CreateModel("Visit", [
        ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
        ("is_thanked", models.BooleanField(default=False)),
    ])]
