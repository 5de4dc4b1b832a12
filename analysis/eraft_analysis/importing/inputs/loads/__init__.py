"""Request rates from tables, exports of monitoring systems and logs."""
